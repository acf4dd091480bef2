// Package npm has the module for the packages of Node.js.
package npm

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func npm(c *module.Call) (module.Result, error) {
	r := request{
		Name: c.String("name"), Version: c.String("version"), State: c.Choice("state", "present", "absent", "latest"),
		Command: strings.Fields(cmp.Or(c.String("executable"), "npm")),
	}
	for _, flag := range []string{"global", "production", "ignore_scripts", "unsafe_perm", "no_optional", "no_bin_links", "force"} {
		if c.Bool(flag, false) {
			r.Options = append(r.Options, "--"+strings.ReplaceAll(flag, "_", "-"))
		}
	}
	if registry := c.String("registry"); registry != "" {
		r.Options = append(r.Options, "--registry", registry)
	}
	if !c.Bool("global", false) {
		c.Require("path")
		r.Path = c.String("path")
	}
	if r.State == "absent" {
		c.Require("name")
	}
	if len(r.Command) == 0 || strings.HasPrefix(r.Name, "-") {
		c.Invalid("executable must be a command, and name a package")
		return nil, c.Err()
	}
	if c.Bool("ci", false) {
		_, err := c.Do(installer.Work{Title: "npm ci", Do: r.stored("ci"), Alters: r.Effects("").Alters})
		return nil, err
	}
	_, err := c.Do(r)
	return nil, err
}

// request is the task that installs or removes a package, or installs a project's dependencies.
type request struct {
	Name, Version, State string
	Path                 string // empty means global
	Command, Options     []string
}

func (r request) spec() string { return strings.TrimSuffix(r.Name+"@"+r.Version, "@") }

func (r request) String() string {
	return strings.Join(strings.Fields("npm "+r.State+" "+web.Public(r.spec())+" "+r.Path), " ")
}

func (r request) npm(words ...string) sh.Script {
	return login.Word(r.Command[0]) + installer.Words(slices.Concat(r.Command[1:], words, r.Options))
}

func (r request) run(words ...string) sh.Script {
	return login.UnderPython(login.Complete(r.stored(words...)))
}

// stored is the form of [request.run] for the field of a task.
func (r request) stored(words ...string) sh.Script {
	script := login.Directory
	if r.Path != "" {
		script += "mkdir -p -- " + login.Word(r.Path) + " && cd -- " + login.Word(r.Path) + " || exit\n"
	}
	return script + login.StoredWithoutTools + r.npm(words...)
}

const outdatedFollow = "\noutdated:\n"

// Probe prints "no npm", or npm's list of the packages and, for latest, of the outdated ones.
// npm exits with 1 if there are any of those, and with 254 if the global directory is missing.
// Its cache would get a log of each query.
func (r request) Probe() sh.Script {
	script := login.Directory + installer.Scratch + sh.Subshell(login.Environment+"command -v "+login.Word(r.Command[0])+" >/dev/null") + " || { echo 'no npm'; exit; }\n"
	if r.Path != "" {
		dir := login.Word(r.Path)
		script += "[ -e " + dir + " ] || { " + hostfile.Visible(dir) + " && echo {}; exit; }\ncd -- " + dir + " || exit\n"
	}
	ask := func(words ...string) sh.Script {
		return sh.Accept(sh.Subshell(login.Environment+login.PythonLocale+r.npm(words...)+` --json --no-update-notifier --cache "$scratch"`), 0, 1, 254)
	}
	script += ask("list", "--depth=0")
	if r.State == "latest" {
		script += " && printf %s " + sh.Word(outdatedFollow) + " && " + ask(append([]string{"outdated"}, strings.Fields(r.Name)...)...)
	}
	return script
}

// Outbound is true for latest, because npm then asks its registry.
func (r request) Outbound() bool { return r.State == "latest" }

func (r request) Sample() (before, after string) {
	if r.Name == "" || r.State == "absent" {
		return "{}\n", "{}\n"
	}
	return "{}\n", fmt.Sprintf(`{"dependencies": {%q: {"version": %q}}}`, r.Name, cmp.Or(r.Version, "1.0.0"))
}

func (r request) Plan(got string) (tasks.Change, error) {
	var d installer.Difference
	if got == "no npm\n" {
		d.Add(cmp.Or(r.Name, "dependencies"), "absent", r.State)
		return d.Change(":"), fmt.Errorf("cannot find %s: npm needs to be installed", r.Command[0])
	}
	listed, outdated, _ := strings.Cut(got, outdatedFollow)
	var tree struct {
		Error        struct{ Code, Summary string }
		Dependencies map[string]struct {
			Version string
			Missing bool
			Invalid json.RawMessage
		}
	}
	var newer map[string]struct{ Current, Wanted, Code, Summary string }
	if err := cmp.Or(json.Unmarshal([]byte(listed), &tree), json.Unmarshal([]byte(cmp.Or(strings.TrimSpace(outdated), "{}")), &newer)); err != nil {
		return tasks.Change{}, fmt.Errorf("cannot read the output of npm: %w", err)
	}
	if failure := newer["error"].Summary; failure != "" && newer["error"].Code != "ENOENT" || !slices.Contains([]string{"", "ENOENT", "ELSPROBLEMS"}, tree.Error.Code) {
		return tasks.Change{}, fmt.Errorf("npm failed: %s", cmp.Or(failure, tree.Error.Summary))
	}
	is := tree.Dependencies[r.Name]
	if r.State == "absent" {
		if is.Version != "" {
			d.Add(r.Name, is.Version, "absent")
		}
		return d.Change(r.run("uninstall", r.Name)), nil
	}
	for _, name := range slices.Sorted(maps.Keys(tree.Dependencies)) {
		if p := tree.Dependencies[name]; (r.Name == "" || name == r.Name) && (p.Missing || p.Invalid != nil) && (name != r.Name || p.Version != "") {
			d.Add(name, cmp.Or(p.Version, "absent"), "as required")
		}
	}
	if r.Name != "" && (is.Version == "" || r.Version != "" && r.Version != is.Version) {
		d.Add(web.Public(r.Name), cmp.Or(is.Version, "absent"), cmp.Or(r.Version, "present"))
	}
	var steps []sh.Script
	if !d.Empty() {
		steps = append(steps, sh.Subshell(r.run(append([]string{"install"}, strings.Fields(r.spec())...)...)))
	}
	for _, name := range slices.Sorted(maps.Keys(newer)) {
		if p := newer[name]; p.Current != "" && p.Current != p.Wanted {
			d.Add(name, p.Current, p.Wanted)
			steps = append(steps, sh.Subshell(r.run("update", name)))
		}
	}
	return d.Change(sh.Lines(steps...)), nil
}
