package files

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func runTempfile(c *module.Call) (module.Result, error) {
	t := temporary{In: pathArg(c, "path"), Prefix: "ansible.", Suffix: c.String("suffix"), Directory: c.Choice("state", "file", "directory") == "directory"}
	if c.Has("prefix") {
		t.Prefix = c.String("prefix")
	}
	if strings.ContainsAny(t.Prefix+t.Suffix, "/\n") {
		c.Unsupported("hrun takes only parts of a file name for prefix and suffix")
	}
	o, err := c.Do(t)
	if err != nil {
		return nil, err
	}
	result := module.Result{}
	if _, after, known := looked(o); known {
		result["path"] = after.Path
		filecall.Describe(result, o)
	}
	return result, nil
}

// temporary is the task that creates a private file or directory with a new name. busybox
// mktemp(1) takes no suffix.
type temporary struct {
	In             hostfile.Path // empty means the host's directory for that
	Prefix, Suffix string
	Directory      bool
}

func (t temporary) String() string                 { return "temporary " + t.Prefix + "*" + t.Suffix }
func (t temporary) Probe() sh.Script               { return "" }
func (t temporary) Sample() (before, after string) { return "", "" }

// Effects has a placeholder for the new name, which only a listing of the directory can find.
func (t temporary) Effects(string) effect.Effects {
	return effect.Effects{Alters: effect.Path.Of(hostfile.Join(cmp.Or(t.In.Name, "/tmp"), t.Prefix+"XXXXXXXX"+t.Suffix))}
}

func (t temporary) Plan(string) (tasks.Change, error) {
	// A default ACL would override a umask, so the mode is part of the system call.
	kind, create := "file", sh.Script(`x=$(mktemp "$d/.XXXXXX") && mv -T "$x" "$t"`)
	if t.Directory {
		kind, create = "directory", `mkdir -m 700 "$t"`
	}
	vet := sh.Subshell(hostfile.Look{Follow: true}.ProbeAt("$d")) // it fails at a link that must not be followed
	do := login.Directory + "d=" + t.In.Word() + `
d=${d:-${TMPDIR:-/tmp}}
case $d in /*) ;; *) d=$PWD/$d ;; esac
[ -d "$d" ] || { printf 'No such file or directory: %s\n' "$d" >&2; exit 1; }
` + vet + ` >/dev/null || exit
set -- $(od -An -N4 -tx1 /dev/urandom) && [ $# = 4 ] || exit
t=${d%/}/` + sh.Word(t.Prefix) + `$1$2$3$4` + sh.Word(t.Suffix) + `
` + create + " || exit\n" + hostfile.Look{}.ProbeAt("$t")
	step := tasks.Step{Op: tasks.Run, Field: "run", Want: "create a temporary " + kind, Do: do}
	step.Summary = tasks.Summary{Planned: "would create a temporary " + kind, Done: "created a temporary " + kind, Complete: true}
	return tasks.Change{Always: true, Steps: []tasks.Step{step}}, nil
}
