// Package fileattr implements the arguments that all modules share that write a file: mode,
// owner, group, attributes, and the parts of an SELinux context.
//
// A module adds [Params] to its own and calls [Read]. It then either passes a [Set] to the
// same Do as the task that writes the file, or builds [Attributes.Look] and
// [Attributes.Plan] into a task of its own.
package fileattr

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Attributes are what a file should have. Empty fields are left alone.
type Attributes struct {
	Mode         Mode
	Owner, Group string    // names or numbers
	Flags        string    // for chattr(1), starting with +, - or =
	Context      [4]string // SELinux user, role, type and level, or "_default"; ignored without SELinux
}

// Look returns the look that Plan needs.
func (a Attributes) Look(p hostfile.Path) hostfile.Look {
	return hostfile.Look{Path: p, User: a.Owner, Group: a.Group, Flags: a.Flags != "", Context: a.Context != [4]string{}}
}

// Unknown returns an error if the owner or the group does not exist on the host.
func (a Attributes) Unknown(f hostfile.File) error {
	if id, asked := f.IDs["user"]; asked && id == "" {
		return fmt.Errorf("cannot set the owner: the host has no user %s", a.Owner)
	}
	if id, asked := f.IDs["group"]; asked && id == "" {
		return fmt.Errorf("cannot set the group: the host has no group %s", a.Group)
	}
	return nil
}

// Resolved returns the attributes with the numbers that the look has found in place of
// names, and the mode under its umask. A number can have several names, of which stat(1) prints
// only one.
func (a Attributes) Resolved(f hostfile.File) Attributes {
	a.Owner, a.Group = cmp.Or(f.IDs["user"], a.Owner), cmp.Or(f.IDs["group"], a.Group)
	a.Mode = a.Mode.Under(f.Umask)
	return a
}

// Owns reports whether a file has the owner, and whether it has the group.
func (a Attributes) Owns(s hostfile.Status) (user, group bool) {
	is := func(want, name string, id int) bool {
		n, err := strconv.Atoi(want)
		return want == "" || want == name || err == nil && n == id
	}
	return is(a.Owner, s.User, s.UID), is(a.Group, s.Group, s.GID)
}

// Owners returns the argument of chown(1), or "".
func (a Attributes) Owners() string { return strings.TrimSuffix(a.Owner+":"+a.Group, ":") }

// Plan returns the steps that give f.Final, which must exist, the attributes. A link has no
// mode. settles is false if a second run would change the mode again.
func (a Attributes) Plan(f hostfile.File) (c tasks.Change, settles bool) {
	s := f.Final
	a.Mode = a.Mode.Under(f.Umask)
	user, group := a.Resolved(f).Owns(s)
	if !user {
		c.Differ("owner", s.User, a.Owner, sh.Cmd("chown", "-h", "--", a.Owner, s.At))
	}
	if !group {
		c.Differ("group", s.Group, a.Group, sh.Cmd("chgrp", "-h", "--", a.Group, s.At))
	}
	settles = true
	if directory := s.Kind == hostfile.Directory; a.Mode != "" && s.Kind != hostfile.Link {
		left := a.Resolved(f).OnceOwned(s)
		want := a.Mode.Apply(left, directory)
		if want == s.Mode && want != left {
			last := &c.Steps[len(c.Steps)-1]
			last.Do = sh.Lines(last.Do, Chmod(want, s.At))
		}
		c.Differ("mode", hostfile.Octal(s.Mode), hostfile.Octal(want), Chmod(want, s.At))
		settles = a.Mode.Settles(left, directory)
	}
	if f.Context != "" {
		want := a.context(f)
		c.Differ("secontext", f.Context, want, sh.Cmd("chcon", "-h", want, s.At))
	}
	if a.Flags != "" && !a.hasFlags(f.Flags) {
		c.Add(tasks.Step{Op: tasks.Update, Field: "attributes", Was: cmp.Or(f.Flags, "none"), Want: a.Flags, Do: sh.Cmd("chattr", a.Flags, s.At)})
	}
	return c, settles
}

// AfterChown returns the mode that chown(2) leaves.
func AfterChown(s hostfile.Status) uint32 {
	switch {
	case s.Kind == hostfile.Directory:
		return s.Mode
	case s.Mode&0o010 != 0:
		return s.Mode &^ 0o6000
	}
	return s.Mode &^ 0o4000
}

// OnceOwned returns the mode that a file is left with once it has the owner and the group.
func (a Attributes) OnceOwned(s hostfile.Status) uint32 {
	if user, group := a.Owns(s); user && group {
		return s.Mode
	}
	return AfterChown(s)
}

// Chmod returns the command that sets a mode. With fewer than five digits, chmod(1) keeps a
// directory's set-id bits.
func Chmod(mode uint32, paths ...string) sh.Script {
	return sh.Cmd("chmod", append([]string{fmt.Sprintf("%05o", mode)}, paths...)...)
}

// hasFlags ignores the flags that only the file system sets, such as e for extents.
func (a Attributes) hasFlags(has string) bool {
	op, letters := a.Flags[0], a.Flags[1:]
	if op == '-' {
		return !strings.ContainsAny(has, letters)
	}
	return strings.Trim(letters, has) == "" && (op == '+' || strings.Trim(has, letters+"eEhINV") == "")
}

func (a Attributes) context(f hostfile.File) string {
	parts, defaults := strings.SplitN(f.Context, ":", 4), strings.SplitN(f.DefaultContext, ":", 4)
	for i := range parts {
		switch want := a.Context[i]; {
		case want != "_default":
			parts[i] = cmp.Or(want, parts[i])
		case len(defaults) == len(parts):
			parts[i] = defaults[i]
		}
	}
	return strings.Join(parts, ":")
}

// Give returns the script that sets the attributes of a path that has just been created, or "". A
// symbolic mode starts from what the umask, a default ACL or a set-group-ID parent has given it.
func (a Attributes) Give(path string, kind hostfile.Kind) sh.Script {
	var chown, chmod sh.Script
	if a.Owners() != "" {
		chown = sh.Cmd("chown", "-h", "--", a.Owners(), path)
	}
	if mode := a.Mode.ForChmod(); mode != "" && kind != hostfile.Link {
		chmod = sh.Cmd("chmod", "--", mode, path)
	}
	return sh.Lines(chown, chmod, a.Label(path))
}

// Label returns the script that sets the SELinux context and the flags of a new file, or "".
func (a Attributes) Label(path string) sh.Script {
	var chcon, chattr sh.Script
	for i, part := range a.Context {
		value := sh.Word(part)
		if part == "_default" {
			value = `"$(` + sh.Cmd("matchpathcon", "-n", path) + " | cut -d: -f" + []sh.Script{"1", "2", "3", "4-"}[i] + `)"`
		}
		if part != "" {
			chcon += " -" + sh.Script("urtl"[i:i+1]) + " " + value
		}
	}
	if chcon != "" {
		chcon = "if " + atomicwrite.SELinux + "; then chcon -h" + chcon + " " + sh.Word(path) + "; fi"
	}
	if a.Flags != "" {
		chattr = sh.Cmd("chattr", a.Flags, path)
	}
	return sh.Lines(chcon, chattr)
}

// String describes the attributes of a new file for a diff.
func (a Attributes) String() string {
	var parts []string
	for _, part := range [][2]string{{"mode", a.Mode.Text()}, {"owner", a.Owner}, {"group", a.Group}, {"attributes", a.Flags}} {
		if part[1] != "" {
			parts = append(parts, part[0]+" "+part[1])
		}
	}
	return strings.Join(parts, ", ")
}

// Sample returns the output of a look at a file of that kind that has the attributes.
func (a Attributes) Sample(p hostfile.Path, kind hostfile.Kind) string {
	raw := 0o100000 | a.Mode.Apply(0o644, false)
	if kind == hostfile.Directory {
		raw = 0o040000 | a.Mode.Apply(0o755, true)
	}
	out := hostfile.Sample(p, raw, a.Owner, a.Group)
	if a.Flags != "" && a.Flags[0] != '-' {
		out += "flags " + a.Flags[1:] + "\n"
	}
	return out
}
