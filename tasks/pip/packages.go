// Package pip installs Python packages.
package pip

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyreq"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Packages ensures that Python packages are installed or absent. The probe reads their
// metadata; it neither starts pip nor asks an index. A package also counts as missing if
// one of its dependencies is, except those that only apply to some platforms.
//
// If the task is interrupted, the next run repairs what pip has left half done.
type Packages struct {
	// Names lists requirements to install, such as "flask", "flask==3.0.3" or
	// "celery[redis]>=5,<6". Paths, URLs and environment markers are not supported.
	Names []string

	Absent []string // names of packages to remove; their dependencies stay

	// Virtualenv is the absolute path of a virtual environment, which is created with
	// "python -m venv" if needed; on Debian, that takes the package python3-venv. Empty
	// means the interpreter's own packages, which many distributions only let pip change
	// with the option --break-system-packages. The task runs the environment's programs, so
	// run it as the user who can write there.
	Virtualenv string

	Python string // the interpreter, as a name or a path; empty means python3

	// Options are further arguments of pip install, such as "--index-url" and a URL. They
	// must not move the packages out of the interpreter's path, as --target does.
	Options []string
}

var (
	_ tasks.Task    = Packages{}
	_ tasks.Sampler = Packages{}
)

// String returns "pip NAME..., absent NAME... in VIRTUALENV", omitting what is empty.
func (p Packages) String() string {
	text := strings.Join(p.Names, " ")
	if len(p.Absent) > 0 {
		text = strings.TrimPrefix(text+", absent "+strings.Join(p.Absent, " "), ", ")
	}
	if place := cmp.Or(p.Virtualenv, p.Python); place != "" {
		text += " in " + place
	}
	return "pip " + text
}

// Validate rejects invalid and conflicting requirements, and a relative Virtualenv.
func (p Packages) Validate() error {
	var wanted []string
	for i, text := range slices.Concat(p.Names, p.Absent) {
		switch r, ok := pyreq.Parse(text); {
		case !ok:
			return fmt.Errorf("pip: %q is not a package name with optional extras and versions", text)
		case i < len(p.Names):
			wanted = append(wanted, r.Name)
		case len(r.Clauses) > 0:
			return fmt.Errorf("pip: %q has a version, which is only allowed in Names", text)
		case slices.Contains(wanted, r.Name):
			return fmt.Errorf("pip: %s is in both Names and Absent", r.Name)
		}
	}
	switch {
	case len(p.Names)+len(p.Absent) == 0:
		return errors.New("pip: no packages are listed")
	case p.Virtualenv != "" && !path.IsAbs(p.Virtualenv):
		return fmt.Errorf("pip: Virtualenv %q is not an absolute path", p.Virtualenv)
	}
	return nil
}

// python returns the interpreter that has the packages.
func (p Packages) python() string {
	if p.Virtualenv != "" {
		return path.Join(p.Virtualenv, "bin/python")
	}
	return cmp.Or(p.Python, "python3")
}

// Probe prints the installed packages and what they need, or nothing if the interpreter does
// not exist.
func (p Packages) Probe() sh.Script {
	return "cd / && if " + sh.Cmd("command", "-v", p.python()) + " >/dev/null; then " +
		sh.Cmd(p.python(), "-B", "-c", pyreq.List) + " && " + p.probeInterruption() + "; fi"
}

// Plan creates the virtual environment, removes packages and installs packages, as needed.
// It returns an error if there is no pip to do that with.
func (p Packages) Plan(got string) (c tasks.Change, err error) {
	if err := p.Validate(); err != nil {
		return c, err
	}
	installed, left := pyreq.Read(got), readInterruption(got)
	needsInstall := p.planRepair(&c, installed, left)
	for _, name := range p.Absent {
		r, _ := pyreq.Parse(name)
		c.Differ(r.Name, installed.State(r), "absent", p.marked(p.uninstall(name)))
	}
	var was, want []string
	for _, text := range p.Names {
		r, _ := pyreq.Parse(text)
		unmet, lacks := installed.Unmet(r)
		switch {
		case lacks && (!installed.Has(r) || !slices.Contains(p.Options, "--no-deps")):
			was, want = append(was, unmet.Name+" "+installed.State(unmet)), append(want, text+" satisfied")
		case slices.Contains(needsInstall, text):
			was, want = append(was, r.Name+" incomplete"), append(want, text+" satisfied")
		}
	}
	c.Differ("packages", strings.Join(was, "\n"), strings.Join(want, "\n"), p.marked(p.install(p.Names...)))
	lacksPip := installed["pip"] == nil || left.isPipBroken()
	switch {
	case c.Empty() || !lacksPip:
	case p.Virtualenv == "":
		return c, fmt.Errorf("%s has no pip: install it first, on Debian with the package python3-pip", p.python())
	default:
		c.Steps = slices.Insert(c.Steps, 0, tasks.Step{Op: tasks.Create, Field: "virtualenv", Was: "absent", Want: "present", Do: p.create(left)})
	}
	return c, nil
}

func (p Packages) pip(args ...string) sh.Script {
	return "cd / && " + sh.Cmd(p.python(), append([]string{"-m", "pip", "--disable-pip-version-check", "--no-input"}, args...)...) + " >&2"
}

func (p Packages) install(args ...string) sh.Script {
	return p.pip(slices.Concat([]string{"install"}, p.Options, args)...)
}

func (p Packages) uninstall(name string) sh.Script {
	args := []string{"uninstall", "--yes", name}
	if slices.Contains(p.Options, "--break-system-packages") {
		args = append(args, "--break-system-packages")
	}
	return p.pip(args...)
}

// Sample simulates a host with nothing but pip.
func (p Packages) Sample() (before, after string) {
	before = "has pip 24.0\n"
	for _, text := range p.Names {
		r, _ := pyreq.Parse(text)
		after += "has " + r.Name + " " + r.Example() + "\n"
	}
	return before, after + before
}
