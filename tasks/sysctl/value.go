// Package sysctl holds the task about kernel parameters, sysctl(8).
package sysctl

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/marked"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Value wants a kernel parameter to have a value, now and after a boot. Runs
// of white space count as one blank, as the kernel prints tabs between several
// numbers.
//
// The live value is set first: what the kernel refuses is not written to the
// file. Files are read in the order of their names, sysctl.d(5): if a later one sets
// another value at boot, the change has a warning that names it.
//
// When net.ipv4.ip_forward changes, the kernel resets other parameters, such as
// net.ipv4.conf.all.accept_redirects and the forwarding of single interfaces: a
// role must set it before those. At boot it is set before them.
//
// To undo one, remove its file, and set the value that is wanted instead: the
// kernel does not remember what it had before.
type Value struct {
	Key   string // e.g. net.ipv4.ip_forward; a dot inside a name is written "/": net.ipv4.conf.eth0/41.rp_filter
	Value string // one line

	// File is the file that keeps the value for the next boot. Empty means
	// /etc/sysctl.d/60-hrun-KEY.conf, and 59-hrun-KEY.conf for what turns
	// forwarding on or off. Other lines of it stay. A file that is not in a
	// directory sysctl.d needs a link there to be read at boot. Without one, the
	// change has a warning, as a unit of the host may read the file. But
	// /etc/sysctl.conf is then refused if the host has systemd; Debian has such a
	// link up to version 12.
	File string

	proc string // the kernel's tree; empty means /proc/sys
}

var (
	_ tasks.Task    = Value{}
	_ tasks.Sampler = Value{}
)

var keyForm = regexp.MustCompile(`^[A-Za-z0-9_]+([./][A-Za-z0-9_@:-]+)+$`)

// Validate reports a key that names no parameter, a value that is empty or
// not one line, and a bad path.
func (v Value) Validate() error {
	var errs []error
	if !keyForm.MatchString(v.Key) {
		errs = append(errs, fmt.Errorf("key %q is not of the form a.b.c", v.Key))
	}
	if strings.TrimSpace(v.Value) == "" || strings.ContainsAny(v.Value, "\x00\n") {
		errs = append(errs, fmt.Errorf("value %q must be a single non-empty line", v.Value))
	}
	if dir, name := path.Split(v.File); path.Base(dir) == "sysctl.d" && !strings.HasSuffix(name, ".conf") {
		errs = append(errs, fmt.Errorf("%s is not read at boot: its name must end in .conf", v.File))
	}
	return errors.Join(append(errs, v.text().Validate())...)
}

func (v Value) String() string { return "sysctl " + v.Key }

func (v Value) text() file.Text {
	switch {
	case v.File != "":
	case v.resets():
		v.File = v.keep("59")
	default:
		v.File = v.keep("60")
	}
	return file.Text{Path: v.File, Create: true}
}

// live returns the parameter's place in the kernel's tree, where dots and
// slashes of the key have changed places.
func (v Value) live() string {
	if v.proc == "" {
		v.proc = "/proc/sys"
	}
	return path.Join(v.proc, strings.NewReplacer(".", "/", "/", ".").Replace(canonical(v.Key)))
}

// Probe prints "unread" if nothing reads the file at boot, the lines of a file that
// was used before, the lines of all files that set the parameter at boot, "live" and
// the value, or "none" if the kernel has no such parameter, and then what
// [file.Text.Probe] prints.
func (v Value) Probe() sh.Script {
	top := "/proc/sys"
	if v.proc != "" {
		top = v.proc
	}
	return v.probeBoot() + v.probeOthers() + sh.Lines(
		sh.Cmd("cd", top),
		"k="+sh.Word(v.live()),
		`if [ -e "$k" ]; then l=$(tr '\t\n' '  ' <"$k") && printf 'live %s\n' "$l"; else echo none; fi`,
		sh.Group(v.text().Probe()),
	)
}

// Plan compares the live value and the file.
func (v Value) Plan(got string) (c tasks.Change, err error) {
	if err := v.Validate(); err != nil {
		return c, err
	}
	former, got := marked.Cut(got, former)
	got, unread := strings.CutPrefix(got, "unread\n")
	others, got := cutOthers(got)
	c.Warning = v.overruled(others)
	if unread {
		c.Warning = fmt.Sprintf("%s is not read at boot, unless a unit on this host loads it", v.File)
	}
	head, rest, _ := strings.Cut(got, "\n")
	word, live, _ := strings.Cut(head, " ")
	switch word {
	case "live":
	case "":
		return c, fmt.Errorf("%s is not read at boot on this host: leave File empty, or name one in /etc/sysctl.d", v.File)
	case "none":
		return c, fmt.Errorf("the kernel has no parameter %s; a module may have to be loaded first", v.Key)
	default:
		return c, fmt.Errorf("probe of %s printed %q, want a value", v.Key, head)
	}
	kept, err := v.text().Plan(rest, v.rewrite)
	if err != nil {
		return c, err
	}
	c.Differ("live", blanks(live), blanks(v.Value), v.set())
	c.Steps = append(c.Steps, kept.Steps...)
	err = v.planFormer(&c, former)
	return c, err
}

// Sample shows a parameter that is 0, or 1 if 0 is wanted, and no file.
func (v Value) Sample() (before, after string) {
	other := "0"
	if blanks(v.Value) == other {
		other = "1"
	}
	return "live " + other + "\nabsent\n",
		"live " + v.Value + "\nfile 644 0:0 root:root\ntext\n" + v.line()
}

// set speaks up itself where the kernel refuses: busybox says nothing.
func (v Value) set() sh.Script {
	refused := fmt.Sprintf("the kernel refuses %q for %s", v.Value, v.Key)
	return sh.Cmd("printf", `%s\n`, v.Value) + " >" + sh.Word(v.live()) + " || { " + sh.Cmd("echo", refused) + " >&2; exit 1; }"
}
