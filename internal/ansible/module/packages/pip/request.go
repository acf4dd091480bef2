package pip

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/pycompat/pyreq"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// request is the task that runs pip, unless the installed packages show that it would do
// nothing.
type request struct {
	Environment environment
	State       string
	Names       []string
	File        string // of requirements
	Options     []string
	Editable    bool
}

func (r request) String() string {
	return web.Public(strings.Join(slices.Concat([]string{"pip", r.State}, r.Names, strings.Fields(r.File)), " "))
}

func (r request) arguments() []string {
	words := slices.Concat(map[string][]string{
		"present": {"install"}, "absent": {"uninstall", "-y"}, "latest": {"install", "-U"}, "forcereinstall": {"install", "-U", "--force-reinstall"},
	}[r.State], r.Options)
	for _, name := range r.Names {
		if r.Editable && r.State != "absent" && !slices.Contains(r.Options, "-e") {
			words = append(words, "-e")
		}
		words = append(words, name)
	}
	if r.File != "" {
		words = append(words, "-r", r.File)
	}
	return words
}

// fileFollows precedes the requirements file in the probe's output.
const fileFollows = "\nrequirements:\n"

func (r request) Probe() sh.Script {
	if r.File == "" {
		return r.Environment.list()
	}
	file := sh.Word(r.File)
	return r.Environment.list() + "\n" + r.Environment.enter() + "if [ -f " + file + " ]; then printf %s " + sh.Word(fileFollows) + "; cat -- " + file + "; fi"
}

func (r request) Sample() (before, after string) {
	before = readable + " pip3\n"
	after = before
	for _, name := range r.Names {
		if p, ok := pyreq.Parse(name); ok && r.State != "absent" {
			after += "has " + p.Name + " " + p.Example() + "\n"
		}
	}
	if r.File != "" {
		after += fileFollows
	}
	return before, after
}

var (
	// harmless matches options that do not make pip touch what is satisfied.
	harmless = lazyregexp.New(`^(\s*(-[qv]+|--(quiet|verbose|user|pre|isolated|prefer-binary|require-hashes|break-system-packages|disable-pip-version-check|` +
		`no-(index|deps|cache-dir|cache|color|input|compile|build-isolation|warn-script-location))|` +
		`(-[if]|--(index-url|extra-index-url|find-links|trusted-host|proxy|cert|client-cert|timeout|default-timeout|retries|cache-dir|no-binary|only-binary|` +
		`root-user-action|progress-bar|hash))[= ]\S+)(\s|$))*\s*$`)
	remark = lazyregexp.New(`(^|\s)#.*|\s--hash[= ]\S+`)
)

// wanted returns the requirements, or false if only pip knows what they mean.
func (r request) wanted(got string) (texts []string, all []pyreq.Requirement, ok bool) {
	_, file, read := strings.Cut(got, fileFollows)
	if r.File != "" && !read || r.Editable || !harmless().MatchString(strings.Join(r.Options, " ")) {
		return nil, nil, false
	}
	for _, line := range slices.Concat(r.Names, strings.Split(strings.ReplaceAll(file, "\\\n", " "), "\n")) {
		line = strings.TrimSpace(remark().ReplaceAllString(line, ""))
		if harmless().MatchString(line) {
			continue
		}
		p, ok := pyreq.Parse(line)
		if !ok {
			return nil, nil, false
		}
		texts, all = append(texts, line), append(all, p)
	}
	return texts, all, true
}

func (r request) Plan(got string) (tasks.Change, error) {
	state, _, _ := strings.Cut(got, " ")
	do := r.Environment.prepare(state)
	if len(r.Names) > 0 || r.File != "" {
		do += `"$@"` + installer.Words(r.arguments())
	}
	listing, _, _ := strings.Cut(got, fileFollows)
	installed := pyreq.Read(listing)
	texts, wanted, decided := r.wanted(got)

	var d installer.Difference
	if state == toCreate {
		d.Add("virtualenv "+r.Environment.Virtualenv, "absent", "present")
	}
	for i, p := range wanted {
		switch unmet, lacks := installed.Unmet(p); {
		case r.State == "absent":
			if installed[p.Name] != nil {
				d.Add(p.Name, installed.State(p), "absent")
			}
		case !installed.Has(p):
			d.Add(p.Name, installed.State(p), "as "+texts[i])
		case lacks && !slices.Contains(r.Options, "--no-deps"):
			d.Add(unmet.Name, installed.State(unmet), "as "+p.Name+" needs it")
		}
	}
	c := d.Change(do)
	open := !decided || len(wanted) > 0 && (r.State == "latest" || r.State == "forcereinstall")
	if state == opaque || c.Empty() && open {
		c, _ = installer.Work{Title: "pip " + r.arguments()[0], Do: do}.Plan("")
	}
	switch state {
	case readable, opaque, toCreate:
		return c, nil
	case noPip:
		return c, fmt.Errorf("cannot find %s: pip needs to be installed", cmp.Or(r.Environment.Executable, "pip3"))
	case noDirectory:
		return c, fmt.Errorf("cannot change to the directory %s", r.Environment.Directory)
	}
	return tasks.Change{}, fmt.Errorf("the probe printed %q, want the state of pip", state)
}
