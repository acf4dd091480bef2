// Package sysctl manages kernel parameters; see sysctl(8).
package sysctl

import (
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/marked"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Value sets a kernel parameter, both live and persistently. Values are
// compared as the kernel reads them: 0x403 equals 1027, any white space
// separates numbers, and reserved ports may be listed in any order.
//
// The file is written only after the kernel has accepted the value. Files are
// read in name order (sysctl.d(5)), and the task warns if a later one overrides
// the value at boot.
//
// Changing net.ipv4.ip_forward resets other parameters, such as
// net.ipv4.conf.all.accept_redirects and per-interface forwarding, so a role
// must set it first. At boot, it is set first automatically.
//
// To undo a setting, remove its file and set the old value explicitly: the
// kernel does not remember it.
type Value struct {
	Key   string // e.g. net.ipv4.ip_forward; a dot inside a name is written "/": net.ipv4.conf.eth0/41.rp_filter
	Value string // one line; empty only to clear a list or a path, such as the reserved ports

	// File is where the value is persisted; other lines in it are kept. Empty
	// means /etc/sysctl.d/60-hrun-KEY.conf, or 59-hrun-KEY.conf for the
	// forwarding switches. A file outside a sysctl.d directory needs a link
	// from one to be read at boot. A missing link is only a warning, since a
	// unit may load the file, except that it is an error for /etc/sysctl.conf
	// on systemd hosts. Debian has that link up to version 12.
	File string

	proc string // the kernel's tree; empty means /proc/sys
}

var (
	_ tasks.Task    = Value{}
	_ tasks.Sampler = Value{}
)

var keyForm = lazyregexp.New(`^[A-Za-z0-9_]+([./][A-Za-z0-9_@:-]+)+$`)

// Validate checks the key and path, and that Value is a single non-empty line.
func (v Value) Validate() error {
	var errs []error
	if !keyForm().MatchString(v.Key) {
		errs = append(errs, fmt.Errorf("key %q is not of the form a.b.c", v.Key))
	}
	if strings.TrimSpace(v.Value) == "" && !v.clearable() || strings.ContainsAny(v.Value, "\x00\n\r") {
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

// live returns the parameter's path under /proc/sys, with the key's dots and
// slashes swapped.
func (v Value) live() string {
	if v.proc == "" {
		v.proc = "/proc/sys"
	}
	return path.Join(v.proc, strings.NewReplacer(".", "/", "/", ".").Replace(canonical(v.Key)))
}

// Probe prints, in order: "unread" if the file is not read at boot, the lines
// of the legacy file, all lines that set the parameter at boot, "live VALUE" or
// "none" if the kernel lacks it, and the output of [file.Text.Probe].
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
	c.Warning = warning.SysctlAtBoot.Label(v.overruled(others))
	if unread {
		c.Warning = warning.SysctlAtBoot.Labelf("%s is not read at boot, unless a unit on this host loads it", v.File)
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
	kept, err := v.text().Plan(rest, v.edit)
	if err != nil {
		return c, err
	}
	if !v.is(live) {
		c.Differ("live", text.Squeeze(live), text.Squeeze(v.Value), v.set())
	}
	c.Steps = append(c.Steps, kept.Steps...)
	err = v.planFormer(&c, former)
	return c, err
}

func (v Value) edit(old string) (string, error) { return text.DropBOM(old, v.rewrite), nil }

// Sample shows a parameter that is 0, or 1 if 0 is wanted, and no file.
func (v Value) Sample() (before, after string) {
	other := "0"
	if v.is(other) {
		other = "1"
	}
	return "live " + other + "\nabsent\n",
		"live " + v.Value + "\nfile 644 0:0 root:root\ntext\n" + v.line() + "\n"
}

// set prints its own error if the kernel rejects the value, because busybox
// prints none.
func (v Value) set() sh.Script {
	refused := fmt.Sprintf("the kernel refuses %q for %s", v.Value, v.Key)
	set := sh.Cmd("printf", `%s\n`, v.Value) + " >" + sh.Word(v.live()) + " || { " + sh.Cmd("echo", refused) + " >&2; exit 1; }"
	spelled := v.spelled(v.Value)
	if _, err := strconv.Atoi(spelled); err == nil {
		return set // the usual case needs no process
	}
	return set + `
set -f
set -- $(cat ` + sh.Word(v.live()) + `)
case $* in ` + sh.Word(spelled) + `|` + sh.Word(text.Squeeze(v.Value)) + `) ;; *)
	printf 'the kernel accepts the value, but prints it as "%s": write Value that way\n' "$*" >&2; exit 1 ;;
esac`
}
