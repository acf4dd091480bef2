package systemd

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// DropIn overrides a unit's settings in /etc/systemd/system/UNIT.d/NAME.conf
// (mode 0644, owned by root) and reloads systemd. It creates the directory if
// needed. List settings such as ExecStart= are appended to, unless an empty
// assignment clears them first; see systemd.unit(5).
//
// If systemd-analyze(1) is installed, it loads the unit with the new file first.
// The task fails if systemd would ignore a line of it, or refuse the unit.
//
// A running service must be restarted to use the new settings.
type DropIn struct {
	Unit string // full name, such as haproxy.service; not an alias, which exists only while the unit is enabled
	Name string // without ".conf"; files are read in the order of their names
	Body string `unit:"text"` // every user of the host can read it, so hrun warns if it contains a secret

	// Only removes the unit's other drop-ins from /etc/systemd/system. Packaged
	// drop-ins, and those for all units of a type, are left alone.
	Only bool

	// Unverified skips systemd-analyze, for example for settings that need a
	// newer systemd.
	Unverified bool

	Absent bool // remove the file; Body must be empty

	directory string // empty means /etc/systemd/system
}

var (
	_ tasks.Task    = DropIn{}
	_ tasks.Sampler = DropIn{}
)

var confForm = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9_.-]*$`)

// Validate checks the names, and that exactly one of Body and Absent is set.
func (d DropIn) Validate() error {
	errs := []error{checkName(d.Unit)}
	if !confForm().MatchString(d.Name) || strings.HasSuffix(d.Name, ".conf") {
		errs = append(errs, fmt.Errorf("%q is not a valid drop-in name (omit the \".conf\" suffix)", d.Name))
	}
	if (d.Body == "") != d.Absent {
		errs = append(errs, errors.New("set either Body or Absent"))
	}
	return errors.Join(errs...)
}

// String returns "drop-in NAME of UNIT".
func (d DropIn) String() string { return "drop-in " + d.Name + " of " + d.Unit }

func (d DropIn) path() string {
	if d.directory == "" {
		d.directory = directory
	}
	return path.Join(d.directory, d.Unit+".d", d.Name+".conf")
}

func (d DropIn) file() file.Part {
	content := file.Content{Path: d.path(), Body: d.Body, Owner: "root:root"}
	if !d.Unverified {
		content.Verify = d.verify()
	}
	return content.Unless(d.Absent)
}

// others returns the script that runs a command for each other drop-in, which
// it finds in $f.
func (d DropIn) others(command sh.Script) sh.Script {
	return "for f in " + sh.Word(path.Dir(d.path())) + `/*.conf; do
	if [ "$f" != ` + sh.Word(d.path()) + ` ] && { [ -e "$f" ] || [ -L "$f" ]; }; then ` + command + ` || exit; fi
done`
}

// look also prints "stale" if the file exists, and the unit was loaded without it. systemd does not
// ask for a reload then if the directory is new. Any file of that name counts, since it may hide this one.
func (d DropIn) look() sh.Script {
	unit := d.Unit
	if prefix, isPrefix := strings.CutSuffix(unit, "-.slice"); isPrefix { // systemd cannot load that name, and always calls it stale
		unit = prefix + "-?*.slice"
	}
	return look(unit, "", `case $shown in
*`+sh.Word("/"+d.Name+".conf")+`*) ;;
*LoadState=loaded*DropInPaths=*) [ ! -f `+sh.Word(d.path())+` ] || stale=stale ;;
esac
`)
}

// Probe prints whether systemd needs a reload, the other drop-ins if Only is
// set, and the state of the file.
func (d DropIn) Probe() sh.Script {
	var others sh.Script
	if d.Only {
		others = sh.Group(d.others(`printf 'other %s\n' "${f##*/}"`))
	}
	return sh.Lines(sh.Group(d.look()), others, sh.Group(d.file().Probe()))
}

// Plan compares the file and reloads systemd if needed.
func (d DropIn) Plan(got string) (c tasks.Change, err error) {
	if err := d.Validate(); err != nil {
		return c, err
	}
	stale, rest, err := reread(got)
	if err != nil {
		return c, fmt.Errorf("%s: %w", d, err)
	}
	var others []string
	for strings.HasPrefix(rest, "other ") && d.Only {
		var line string
		line, rest, _ = strings.Cut(rest, "\n")
		if name, ok := strings.CutSuffix(line, ".conf"); ok {
			others = append(others, strings.TrimPrefix(name, "other "))
		}
	}
	if rest == "missing\n" && !d.Absent {
		rest = "absent\n"
		dir := path.Dir(d.path())
		c.Differ("directory", "absent", "present, mode 755", sh.Cmd("mkdir", "-m", "755", dir))
		preview(&c, "directory", vacant(dir))
	}
	body, err := d.file().Plan(rest)
	if err != nil {
		return tasks.Change{}, err
	}
	c.Steps = append(c.Steps, body.Steps...)
	c.Add(tasks.Step{Op: tasks.Remove, Field: "other drop-ins", Was: strings.Join(others, "\n"), Want: "", Do: d.others(`rm -f "$f"`)})
	writable.Need(&c, d.path())
	reload(&c, stale)
	return c, nil
}

// Sample simulates a unit without drop-ins.
func (d DropIn) Sample() (before, after string) {
	before, after = d.file().Sample()
	return "read\n" + before, "read\n" + after
}
