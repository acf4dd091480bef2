// Package mount manages mounts and their fstab(5) entries.
package mount

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// State selects when a file system is mounted: now, at boot, or both.
type State int

// The values of State.
const (
	Mounted   State = iota // mounted now, and a line in /etc/fstab
	Present                // a line in /etc/fstab; the live mount is left alone
	Ephemeral              // mounted now; /etc/fstab is left alone
	Unmounted              // nothing is mounted at Path now; /etc/fstab is left alone
	Absent                 // nothing is mounted at Path now, and no line in /etc/fstab
)

// Mount ensures that a file system is mounted, or not mounted, at a path.
//
// The mount point is created if missing, and never removed. A mount with a
// different source or type is unmounted first, and restored if the new mount
// fails; a bind mount only if /etc/fstab has it. Unmounts are never forced or
// recursive, so a file system that is busy, or has another mounted in it, fails
// the task. The root file system is never unmounted: a mismatch is an error, so
// use Present and reboot. /etc/fstab is written only after the kernel has
// accepted the mount.
//
// For some types, mount(8) runs a helper, mount.TYPE, which may report a
// different type or source, such as fuse.glusterfs for glusterfs. For
// HOST:/DIR, only DIR is then compared. If the type or source cannot be
// compared, the task relies on /etc/fstab; with Ephemeral, it accepts any
// network or FUSE mount.
//
// Options are compared as a set. The generic flags (ro, noexec, nosuid, nodev,
// noatime, nodiratime, sync, dirsync, nosymfollow) must match the live mount.
// For bind mounts, FUSE and ZFS, which inherit flags, only those in Options are
// compared. Inherently read-only file systems, such as ISO images, do not need
// ro. The kernel reports other options inconsistently, so only the tmpfs size,
// btrfs subvolume and overlay directories are compared.
//
// With rbind, the flags ro, nosuid, nodev, noexec and nosymfollow do not apply to
// the mounts below Path, and the task warns if one of those lacks them. To include
// them, write ro=recursive, which needs Linux 5.12 and a mount(8) whose -V lists
// fd-based-mount. Elsewhere it only applies to Path. Before util-linux 2.39 it is
// ignored, so there it is an error unless Options also has ro. If you remove it,
// or change rbind to bind, the mounts below Path stay as they are until the next boot.
//
// If /etc/fstab has different options, they are assumed to be in effect, and
// the file system is remounted. It is unmounted first if a remount would ignore
// the change, as with a subvolume, an owner or rbind. A tmpfs would lose its
// files, so it keeps its mode and owner until the next boot.
//
// With x-systemd.automount (systemd.mount(5)), an automount that is waiting for
// its first access counts as mounted.
//
// The task updates the first line for Path in /etc/fstab, removes any
// duplicates, and reloads systemd. Other lines are kept.
type Mount struct {
	// Source is a device, UUID=..., LABEL=..., PARTUUID=..., PARTLABEL=..., a
	// directory for a bind mount, HOST:/DIR, or a name such as tmpfs. It is
	// optional for Unmounted and Absent. If the host has no /dev/disk, any
	// mounted device is assumed to match a UUID or label.
	Source string

	Path string // absolute, without symbolic links
	Type string // e.g. ext4; empty means "none" for a bind mount, otherwise "auto"

	// Options holds one fstab(5) option per element, such as "noatime",
	// "size=64m" or "bind". nil means "defaults".
	Options []string

	Dump int // fifth fstab field: 1 to include it in dump(8)
	Pass int // sixth fstab field: fsck(8) order at boot; 0 means never

	State State

	root string // prefix for /etc, /proc, /run and /sys; empty means /
}

var (
	_ tasks.Task    = Mount{}
	_ tasks.Sampler = Mount{}
)

// Validate rejects an invalid path, values that fstab cannot hold, and fields
// that conflict with State.
func (m Mount) Validate() error {
	var errs []error
	if m.Path != "/" {
		errs = append(errs, file.CheckPath(m.Path))
	}
	if m.State < Mounted || m.State > Absent {
		errs = append(errs, fmt.Errorf("unknown state %d", m.State))
	}
	if m.Path == "/" && (m.State == Unmounted || m.State == Absent) {
		errs = append(errs, errors.New("the root file system cannot be unmounted"))
	}
	if m.wanted() && m.Source == "" {
		errs = append(errs, errors.New("the source is missing"))
	}
	if strings.ContainsAny(m.Source, "\x00\n") || strings.HasPrefix(m.Source, "-") || strings.HasPrefix(m.Source, "#") {
		errs = append(errs, fmt.Errorf("source %q contains a newline or NUL, or begins with - or #", m.Source))
	}
	if strings.ContainsFunc(m.Type, func(r rune) bool { return r <= ' ' || r == ',' || r == '\\' }) || strings.HasPrefix(m.Type, "-") {
		errs = append(errs, fmt.Errorf("%q is not a valid file system type", m.Type))
	}
	for _, o := range m.Options {
		if o == "" || strings.ContainsAny(o, "\x00\n, \t") || o == "remount" {
			errs = append(errs, fmt.Errorf("%q is not a single valid mount option", o))
		}
	}
	if m.Dump < 0 || m.Pass < 0 {
		errs = append(errs, errors.New("dump and pass cannot be negative"))
	}
	return errors.Join(errs...)
}

func (m Mount) String() string { return "mount " + m.Path }

// wanted reports whether the task adds a mount or fstab entry.
func (m Mount) wanted() bool { return m.State <= Ephemeral }

// bind reports whether this is a bind mount.
func (m Mount) bind() bool { return has(m.Options, "bind") || has(m.Options, "rbind") }

// kind returns the fstab type field.
func (m Mount) kind() string {
	switch {
	case m.Type != "":
		return m.Type
	case m.bind():
		return "none"
	}
	return "auto"
}

func (m Mount) text() file.Text { return file.Text{Path: m.root + "/etc/fstab", Create: true} }

// Plan compares what is mounted, and the line of /etc/fstab.
func (m Mount) Plan(got string) (c tasks.Change, err error) {
	if err := m.Validate(); err != nil {
		return c, err
	}
	s, err := m.parse(got)
	if err != nil {
		return c, err
	}
	err = m.checkRecursion(s)
	if err != nil {
		return c, err
	}
	line, err := m.planLine(s.fstab)
	if err != nil {
		return c, err
	}
	switch m.State {
	case Mounted, Ephemeral:
		old := ""
		if m.State == Mounted {
			old = m.otherOptions(s.fstab)
		}
		c, err = m.planLive(s, old)
	case Unmounted, Absent:
		c.Differ("mounted", s.shown(), nothing, m.unmount(len(s.live)))
	}
	if err != nil {
		return tasks.Change{}, err
	}
	c.Steps = append(c.Steps, line.Steps...)
	c.Warning = m.warnOfSubmounts(s)
	return c, nil
}

// Sample shows a host that has the device but nothing at the path, and one with
// the file system mounted.
func (m Mount) Sample() (before, after string) {
	const nowhere, table = "place absent\n", "file 644 0:0 root:root\ntext\n"
	source := "source " + m.Source + "\n"
	before = source + nowhere + table
	switch m.State {
	case Mounted:
		return before, source + m.sampleLive() + table + m.line()
	case Present:
		return before, before + m.line()
	case Ephemeral:
		return before, source + m.sampleLive() + table
	}
	return before, before
}

func (m Mount) unmount(times int) sh.Script {
	all := make([]sh.Script, times)
	for i := range all {
		all[i] = sh.Cmd("umount", m.Path)
	}
	return sh.Lines(all...)
}
