package aptget

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Archives is the task that installs .deb files, with their dependencies.
type Archives = archives

type archives struct {
	Sources []string // paths or URLs
	Options Options
	Copies  installer.Copies
}

func (a archives) String() string {
	return "packages " + web.Public(strings.Join(a.Sources, " "))
}

// locate sets $to to the file of a source.
func (a archives) locate(i int) sh.Script {
	return installer.Locate(a.Copies.Of(a.Sources[i]), fmt.Sprint(i, ".download"), true)
}

// Probe prints "NAME:ARCHITECTURE|VERSION|STATE|INSTALLED VERSION" for each source.
func (a archives) Probe() sh.Script {
	var script sh.Script
	if slices.ContainsFunc(a.Sources, installer.IsURL) {
		script = installer.Scratch
	}
	for i := range a.Sources {
		script += a.locate(i) + ` && has=$(dpkg-deb -W --showformat '${Package}:${Architecture}|${Version}' "$to") || exit
echo "$has|$(dpkg-query -W -f '${db:Status-Status}|${Version}' -- "${has%|*}" 2>/dev/null || echo 'not-installed|')"
`
	}
	return installer.Attempt(script)
}

func (a archives) Sample() (before, after string) {
	return strings.Repeat("tool:all|1|not-installed|\n", len(a.Sources)), strings.Repeat("tool:all|1|installed|1\n", len(a.Sources))
}

func (a archives) Plan(got string) (tasks.Change, error) {
	out, err := installer.Attempted(got)
	lines := strings.Fields(out)
	if err != nil {
		return tasks.Change{}, fmt.Errorf("cannot read the package %s: %w", web.Public(a.Sources[min(len(lines), len(a.Sources)-1)]), err)
	}
	var d installer.Difference
	var own []string
	script := installer.Scratch
	for i, line := range lines {
		f := strings.Split(line, "|")
		if len(f) != 4 || len(lines) != len(a.Sources) {
			return tasks.Change{}, fmt.Errorf("the probe printed %q, want a package and its state", line)
		}
		name, _, _ := strings.Cut(f[0], ":")
		is := record{state: f[2], version: f[3]}
		switch order := compareVersions(f[1], is.version); {
		case is.state == installed && order == 0:
			continue
		case is.state == installed && order < 0 && !a.Options.Force && !a.Options.Downgrade:
			return tasks.Change{}, errors.New("the host has a later version; set allow_downgrade to replace it")
		}
		d.Add(name, is.String(), f[1])
		own = append(own, name)
		script += a.locate(i) + sh.Script(fmt.Sprintf(` && ln -s "$to" "$scratch/%d.deb" || exit`, i)) + "\n"
	}
	return d.Change(a.Options.unattended(sh.Subshell(script + a.install(own)))), nil
}

// install installs what the files in $scratch need, and then the files. What they only
// recommend is left out unless it is asked for.
func (a archives) install(own []string) sh.Script {
	ask, get, force := a.Options, a.Options, sh.Script("")
	get.Autoremove = false // nothing needs the dependencies yet
	ask.Downgrade, ask.Unhold, ask.OnlyUpgrade, ask.Autoremove = true, true, false, false
	if ask.Recommends == "" {
		ask.Recommends = "--no-install-recommends"
	}
	onFailure := sh.Script(`{ printf 'Dependency is not satisfiable:\n%s\n' "$said" >&2; exit 100; }`)
	if a.Options.Force {
		force, onFailure = " --force-all", ":"
	}
	return `said=$(` + ask.simulate("install") + ` "$scratch"/*.deb 2>&1) || ` + onFailure + `
needed=$(printf '%s\n' "$said" | ` + sh.Cmd("awk", "-v", "own= "+strings.Join(own, " ")+" ",
		`$1 == "Inst" { name = $2; sub(/:.*/, "", name); if (!index(own, " " name " ")) print $2 }`) + `)
[ -z "$needed" ] || ` + login.Parsable + get.aptGet("install") + ` -o APT::Get::Mark-Auto=true -- $needed || exit
` + a.Options.dpkg() + force + ` -i "$scratch"/*.deb`
}

func (a archives) Outbound() bool {
	return a.Copies == nil && slices.ContainsFunc(a.Sources, installer.IsRemote)
}
