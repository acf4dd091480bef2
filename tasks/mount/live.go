package mount

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const nothing = "nothing"

// planLive returns the steps that mount the file system. old, if set, holds
// options that may still be in effect although the kernel does not show them.
func (m Mount) planLive(s state, old string) (c tasks.Change, err error) {
	if m.waits(s) {
		return c, nil
	}
	if len(s.live) > 0 && m.fits(s) && m.becomesRecursive(s) {
		c.Differ("options", m.find(s.fstab)[3], m.options(), m.replace(s.live[len(s.live)-1]))
		return c, nil
	}
	if len(s.live) > 0 && m.fits(s) {
		return m.planOptions(s, old)
	}
	mount := m.mount()
	switch {
	case len(s.live) > 0 && m.Path == "/":
		return c, rootError(s.shown(), m.shown())
	case s.source == "" && (!s.helper || strings.HasPrefix(m.Source, "/dev/")):
		return c, fmt.Errorf("mount source %s does not exist", m.Source)
	case len(s.live) > 0:
		mount = m.replace(s.live[len(s.live)-1])
	case s.place == "absent":
		c.Differ("directory", "absent", "present", m.makePlace())
	case s.place == "directory", s.place == "file" && m.bind():
	case strings.HasPrefix(s.place, "via "):
		return c, fmt.Errorf("%s resolves to %s through a symbolic link: use that as Path", m.Path, strings.TrimPrefix(s.place, "via "))
	default:
		return c, fmt.Errorf("mount point %s is not a directory", m.Path)
	}
	if s.lacking {
		return tasks.Change{}, fmt.Errorf("the host has no mount.%s, which is needed to mount type %s: install the package that provides it first", m.kind(), m.kind())
	}
	c.Differ("mounted", s.shown(), m.shown(), mount)
	return c, nil
}

// becomesRecursive reports whether fstab has a plain bind mount, and that hides mounts which rbind would show.
// A remount does not add them.
func (m Mount) becomesRecursive(s state) bool {
	f := m.find(s.fstab)
	return s.hides && m.State == Mounted && f != nil && has(strings.Split(f[3], ","), "bind")
}

// makePlace creates the mount point and its parents, without following links.
func (m Mount) makePlace() sh.Script {
	steps := []sh.Script{`cd /`, `d=`}
	for name := range strings.SplitSeq(m.Path[1:], "/") {
		n := sh.Word(name)
		steps = append(steps, `{ [ -d ./`+n+` ] || mkdir ./`+n+`; }`, `cd -P ./`+n, `d=$d/`+n, `[ "$(pwd -P)" = "$d" ]`)
	}
	return sh.Subshell(sh.Lines(steps...))
}

// rootError reports that the root file system differs. It cannot be unmounted:
// the kernel would make it read-only instead.
func rootError(is, want string) error {
	return fmt.Errorf("the root file system is mounted as %s, not as %s, and changing that needs a reboot; set State to Present to update only /etc/fstab", is, want)
}

// planOptions changes the options of an existing mount.
func (m Mount) planOptions(s state, old string) (c tasks.Change, err error) {
	live := s.live[len(s.live)-1]
	wanted := choose(m.Options)
	// FUSE adds flags of its own, and cannot remount.
	fuse := !m.bind() && strings.HasPrefix(live.kind, "fuse")
	if live.readOnly() && !wanted.set["ro"] {
		wanted.set["ro"] = has(live.options, "ro")
	}
	// ZFS properties also appear as flags.
	was, want := wanted.differ(live.options, m.bind() || fuse || live.kind == "zfs")
	w, n := wanted.differOwn(live)
	was, want = append(was, w...), append(want, n...)
	if len(was) == 0 {
		was, want = m.differBelow(s)
	}
	if len(was) == 0 && old != "" {
		was, want = []string{old}, []string{m.options()}
	}
	is, shall := strings.Join(was, ","), strings.Join(want, ",")
	do := m.remount(wanted, old)
	if fuse || !m.bind() && wanted.needsUnmount(live.kind, w, old) {
		if is != shall && m.Path == "/" {
			return c, rootError(is, shall)
		}
		do = m.replace(live)
	}
	c.Differ("options", is, shall, do)
	return c, nil
}

// replace swaps the topmost mount for the desired one. On failure, it restores
// the old mount and exits with the original status.
func (m Mount) replace(live entry) sh.Script {
	lost := sh.Cmd("echo", "what was mounted at "+m.Path+" could not be mounted again") + " >&2"
	return sh.Lines(m.unmount(1), sh.Group(m.mount()+" || {\n\trc=$?\n\t{ "+m.again(live)+"; } >/dev/null 2>&1 || "+lost+"\n\t(exit $rc)\n}"))
}

// again tries to restore the old mount from the kernel's view of it, or from
// the still unchanged /etc/fstab. For FUSE it tries fstab first, because the
// kernel does not know the helper's options.
func (m Mount) again(live entry) sh.Script {
	table := sh.Cmd("mount", m.Path)
	if live.part && live.kind != "btrfs" {
		return table // a bind mount: its source is the whole file system
	}
	try := func(kind string, options []string) sh.Script {
		return sh.Cmd("mount", "-t", kind, "-o", strings.Join(options, ","), cmp.Or(live.real, live.source), m.Path)
	}
	// The flag ro may be on for the mount alone, or for the file system.
	options := slices.DeleteFunc(slices.Clone(live.options), func(o string) bool { return o == "rw" && has(live.options, "ro") })
	if !strings.HasPrefix(live.kind, "fuse") {
		return try(live.kind, options) + " || " + table
	}
	kind := live.kind
	switch {
	case m.fitsKind(kind):
		kind = m.kind()
	case kind == "fuseblk":
		kind = "auto"
	}
	flags := append([]string{"rw"}, choose(options).flags()...)
	return table + " || " + try(kind, append(flags, "allow_other")) + " || " + try(kind, flags)
}

// waits reports whether a systemd automount is waiting for the first access, as
// it does after boot.
func (m Mount) waits(s state) bool {
	return has(m.Options, "x-systemd.automount") && len(s.live) > 0 && s.live[len(s.live)-1].kind == "autofs"
}

// fits reports whether the topmost mount is the desired one.
func (m Mount) fits(s state) bool {
	live := s.live[len(s.live)-1]
	if m.bind() {
		return s.bound
	}
	kind := m.fitsKind(live.kind)
	disk := live.real != ""
	switch {
	case kind && m.fitsSource(s.source, live):
		return true
	case !s.helper || disk && (kind || !strings.HasPrefix(s.source, "/")):
		return false
	}
	// The mount helper changed the type or source, so only fstab records what
	// was requested. The exceptions are the remote directory, and file systems
	// that are clearly local.
	is, remote := directory(live.source)
	want, ofServer := directory(m.Source)
	other := remote && ofServer && is != want
	local := !kind && !remote && !served(live.kind)
	switch {
	case kind && other, local && ofServer:
		return false
	case m.State == Ephemeral:
		return kind || !local && !other
	}
	if f := m.find(s.fstab); f != nil {
		return f[2] == m.kind() && unescape(f[0]) == m.Source
	}
	return kind
}

// directory returns DIR of HOST:/DIR or HOST:DIR.
func directory(source string) (dir string, ok bool) {
	i := strings.LastIndex(source, ":")
	return strings.TrimPrefix(source[i+1:], "/"), i > 0 && source[0] != '/'
}

// served reports whether kind is a network or FUSE file system.
func served(kind string) bool {
	return strings.HasPrefix(kind, "fuse") || has([]string{"nfs", "nfs4", "cifs", "smb3"}, kind)
}

// fitsKind reports whether the kernel may show the wanted type as this one.
func (m Mount) fitsKind(live string) bool {
	switch kind := m.kind(); kind {
	case "auto", live:
		return true
	case "nfs":
		return live == "nfs4"
	case "fuse":
		return strings.HasPrefix(live, "fuse")
	default:
		return live == "fuseblk" || live == "fuse."+kind
	}
}

// fitsSource reports whether the resolved source matches the live mount.
// Without an initrd, the root file system's source is always /dev/root.
func (m Mount) fitsSource(source string, live entry) bool {
	switch {
	case source == "unknown", live.real == "" && live.source == "/dev/root":
		return true
	case live.real == "" && has(m.Options, "loop"):
		return strings.HasPrefix(live.source, "/dev/loop")
	}
	return source != "" && (source == live.real || strings.TrimRight(source, "/") == strings.TrimRight(live.source, "/"))
}

func (m Mount) shown() string {
	if m.bind() {
		return "bind of " + m.Source
	}
	return m.kind() + " from " + m.Source
}

// mount sets a bind mount's flags in a second call, because the kernel and
// busybox mount ignore them in the first.
func (m Mount) mount() sh.Script {
	wanted := choose(m.Options)
	words := wanted.words(false)
	if m.bind() {
		how := "bind"
		if has(m.Options, "rbind") {
			how = "rbind"
		}
		first := sh.Cmd("mount", "-o", how, m.Source, m.Path)
		if len(words) == 0 {
			return first
		}
		return sh.Lines(first, sh.Cmd("mount", "-o", strings.Join(append([]string{"remount", "bind"}, words...), ","), m.Path))
	}
	argv := []string{"-t", m.kind()}
	if len(words) > 0 {
		argv = append(argv, "-o", strings.Join(words, ","))
	}
	return sh.Cmd("mount", append(argv, m.Source, m.Path)...)
}

// remount passes both source and path, so that mount(8) ignores the old options
// in /etc/fstab. For a bind mount it clears only flags from the old options,
// since the rest are inherited.
func (m Mount) remount(wanted choice, old string) sh.Script {
	how := []string{"remount"}
	if m.bind() {
		how = append(how, "bind")
		for flag := range choose(strings.Split(old, ",")).set {
			on := wanted.set[flag]
			wanted.set[flag] = on
		}
	}
	return sh.Cmd("mount", "-o", strings.Join(append(how, wanted.words(!m.bind())...), ","), m.Source, m.Path)
}

// entry is one file system that is mounted at the path.
type entry struct {
	kind, source string
	real         string   // the backing device or image, if any
	options      []string // of the mount, and of the file system
	part         bool     // only a directory of the file system is mounted
}

// readOnly reports whether the file system cannot be written to, whatever the options.
func (e entry) readOnly() bool {
	upper := slices.ContainsFunc(e.options, func(o string) bool { return strings.HasPrefix(o, "upperdir=") })
	return has([]string{"cramfs", "erofs", "iso9660", "romfs", "squashfs"}, e.kind) || e.kind == "overlay" && !upper
}

// state is the parsed probe output.
type state struct {
	source string  // the resolved source; empty if it does not exist
	helper bool    // a program such as mount.glusterfs mounts the wanted type
	live   []entry // what is mounted at the path, the topmost last
	bound  bool    // the source and the path are the same directory
	hides  bool    // with rbind: the path lacks a mount that is below the source
	place  string  // what is at the path if nothing is mounted there
	fstab  string

	lacking bool // a required mount helper is missing

	noRecursion bool              // mount(8) ignores FLAG=recursive
	topOnly     bool              // it takes that for FLAG
	lacks       map[string]string // by flag, a submount that does not have it
}

// shown describes the current mount for display.
func (s state) shown() string {
	if len(s.live) == 0 {
		return nothing
	}
	top := s.live[len(s.live)-1]
	return top.kind + " from " + cmp.Or(top.real, top.source)
}

// parse parses the probe output.
func (m Mount) parse(got string) (s state, err error) {
	s.lacks = map[string]string{}
	for {
		line, rest, ok := strings.Cut(got, "\n")
		word, detail, _ := strings.Cut(line, " ")
		switch word {
		case "source":
			s.source = detail
		case "helper":
			s.helper = true
		case "lacking":
			s.lacking = true
		case "bound":
			s.bound = true
		case "hides":
			s.hides = true
		case "no-recursion":
			s.noRecursion = true
		case "top-only":
			s.topOnly = true
		case "lacks":
			flag, below, _ := strings.Cut(detail, " ")
			s.lacks[flag] = path.Join(m.Path, below)
		case "place":
			s.place = detail
		case "mount":
			f := strings.Fields(detail)
			if len(f) != 4 && len(f) != 5 {
				return s, fmt.Errorf("probe of %s printed %q, want a mounted file system", m.Path, line)
			}
			e := entry{kind: f[0], source: unescape(f[1]), options: append(strings.Split(f[2], ","), strings.Split(unescape(f[3]), ",")...)}
			e.part = len(f) == 5 && f[4] != "/"
			s.live = append(s.live, e)
		case "real":
			if len(s.live) == 0 {
				return s, errors.New("probe printed a source and no mount")
			}
			s.live[len(s.live)-1].real = detail
		default:
			if !ok {
				return s, fmt.Errorf("probe of %s printed %q", m.Path, line)
			}
			s.fstab = got
			return s, nil
		}
		got = rest
	}
}
