package files

import (
	"cmp"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const needsLinkState = "src works only with state=link or state=hard"

const danglingWarning = "the link's target is missing, so its attributes are not set; set follow to false to give them to the link"

// symlink is the task that creates a symbolic link.
type symlink struct {
	Path       hostfile.Path
	Target     hostfile.Path // empty keeps that of an existing link
	Attributes fileattr.Attributes
	Times      times
	Follow     bool // the attributes are those of the target
	Force      bool // accept a missing target, and replace a file or an empty directory
	Parents    bool // an earlier task of the same call creates its directory
	Implied    bool // there was no state, so it must be a link already
}

func (s symlink) String() string { return "link " + s.Path.String() }

func (s symlink) adjusts() bool { return s.Attributes != fileattr.Attributes{} || s.Times != times{} }

// looks returns those at the link and at its target.
func (s symlink) looks() (link, target hostfile.Look) {
	adjusted := s.Times.look(s.Attributes.Look(s.Path))
	if s.Follow {
		adjusted.Follow = true
		return hostfile.Look{Path: s.Path, Parents: s.Parents}, adjusted
	}
	adjusted.Parents = s.Parents
	return adjusted, hostfile.Look{Follow: true}
}

// Probe looks at the link, and at the target unless the link leads there and that is enough.
func (s symlink) Probe() sh.Script {
	link, target := s.looks()
	return "t=" + s.Target.Word() + "\n" + link.Probe() + module.If(!s.Follow || !s.adjusts(), `[ "$l" != "$t" ] || [ -z "$l" ] || [ ! -e "$p" ] || exit 0`+"\n") + `t=${t:-$l}
printf '\n%s\n' "$t"
if [ -z "$l" ] && [ -d "$p" ] && [ -n "$(ls -A "$p")" ]; then echo full; else echo; fi
case $t in /*|'') ;; *) t=${p%/*}/$t ;; esac
` + target.ProbeAt(`$t`)
}

// PrintsOnlyText reports whether the probe never prints a NUL byte, so that a shell can compare its output.
func (symlink) PrintsOnlyText() bool { return true }

func (s symlink) Question() tasks.Question {
	if s.Follow && s.adjusts() {
		return tasks.Question{}
	}
	link, _ := s.looks()
	return link.Question(s.Probe(), "t="+s.Target.Word()+` && [ -n "$l" ] && [ "$l" = "$t" ]`)
}

// parse returns the link, where it is to point, whether it is a directory with entries, and the target.
func (s symlink) parse(got string) (f hostfile.File, want string, full bool, target hostfile.File, err error) {
	f, rest, err := hostfile.Parse(got)
	if err != nil || rest == "" {
		return f, f.Target, false, hostfile.File{Final: hostfile.Status{Kind: hostfile.Regular}}, err
	}
	want, rest = cutLine(rest[1:])
	entries, rest := cutLine(rest)
	target, _, err = hostfile.Parse(rest)
	return f, want, entries != "", target, err
}

func (s symlink) Plan(got string) (c tasks.Change, err error) {
	f, want, full, target, err := s.parse(got)
	if err != nil {
		return c, err
	}
	refuse := func(format string, args ...any) (tasks.Change, error) {
		return c, failf(format, args...).about(f).with("src", want)
	}
	switch {
	case s.Implied && f.Kind != hostfile.Link:
		return refuse(needsLinkState)
	case want == "":
		return refuse("a new symbolic link needs src, the path it points to")
	case strings.ContainsAny(want, "\x00\n"):
		return refuse("the target %q contains a newline or NUL", want)
	case f.Exists() && f.Kind != hostfile.Link && !s.Force && target.Final.Exists():
		// A playbook can tell this failure from others only by the words that Ansible has too.
		return refuse("%s is in the way: refusing to convert from %s to symlink without force: true", f.Path, f.State())
	case full && s.Force:
		return refuse("directory %s is not empty, so a link cannot take its place", f.Path)
	}
	settles := true
	if f.Target != want {
		c.Differ("link", "absent", "link to "+want, placeLink(f, want))
		step := &c.Steps[0]
		if f.Exists() {
			step.Op, step.Was = tasks.Update, string(f.Kind)
		}
		if f.Kind == hostfile.Link {
			step.Field, step.Was, step.Want = "src", f.Target, want
		}
		if !s.Follow {
			step.Do = sh.Lines(step.Do, s.Attributes.Give(f.At, hostfile.Link), s.Times.set(hostfile.Status{At: f.At, Kind: hostfile.Link}))
			settles = !s.Times.current()
		}
	} else if !s.Follow {
		c, settles = adjust(f, s.Attributes, s.Times)
	}
	switch {
	case !s.Follow || !s.adjusts():
	case target.Final.Exists():
		var adjusted tasks.Change
		adjusted, settles = adjust(target, s.Attributes, s.Times)
		c.Steps = append(c.Steps, adjusted.Steps...)
	default:
		c.Warning, target.IDs = warning.PlaybookTask.Label(danglingWarning), nil
	}
	c = conclude(s, c, settles)
	switch {
	case !target.Final.Exists() && !s.Force && s.Target != hostfile.Path{}:
		return refuse("the link's target %s does not exist; set force to true to make a dangling link", target.Path)
	case f.Orphan:
		return orphaned(c, got, failf("cannot make the link: directory %s does not exist", path.Dir(f.Path)).with("path", f.Path))
	}
	return c, cmp.Or(s.Attributes.Unknown(f), s.Attributes.Unknown(target))
}

// placeLink returns the script that makes a link. One that replaces something is made under another
// name and renamed, since ln -f would leave a moment without either.
func placeLink(f hostfile.File, target string) sh.Script {
	if f.Exists() && f.Kind != hostfile.Directory {
		return atomicwrite.Beside(f.At, "", sh.Cmd("ln", "-s", "--", target)+` "./$n"`, atomicwrite.Rename)
	}
	name := sh.Word("./" + path.Base(f.At))
	return safelink.In(path.Dir(f.At), module.If(f.Exists(), "rmdir "+name), sh.Cmd("ln", "-sn", "--", target)+" "+name)
}

func (s symlink) Sample() (before, after string) {
	target := "\n" + s.Target.String() + "\n\n" + s.Attributes.Sample(s.Target, hostfile.Regular) + s.Times.sample()
	return hostfile.Sample(s.Path, 0, "", "") + target,
		hostfile.Sample(s.Path, 0o120777, s.Attributes.Owner, s.Attributes.Group) + "link " + s.Target.String() + "\n" + s.Times.sample() + target
}

// hardLink is the task that gives a file another name.
type hardLink struct {
	Path, Source hostfile.Path
	Into         string // the name if Path is a directory
	Attributes   fileattr.Attributes
	Times        times
	Force        bool // replace another file
}

func (h hardLink) String() string { return "hard link " + h.Path.String() }

// looks returns those at the new name and at the file.
func (h hardLink) looks() (link, source hostfile.Look) {
	link, source = h.Times.look(h.Attributes.Look(h.Path)), h.Times.look(h.Attributes.Look(h.Source))
	link.Into = h.Into
	return link, source
}

func (h hardLink) Probe() sh.Script {
	link, source := h.looks()
	return sh.Lines(sh.Subshell(link.Probe()), sh.Subshell(source.Probe()))
}

func (h hardLink) Plan(got string) (c tasks.Change, err error) {
	f, rest, err := hostfile.Parse(got)
	if err != nil {
		return c, err
	}
	source, _, err := hostfile.Parse(rest)
	if err != nil {
		return c, err
	}
	refuse := func(format string, args ...any) (tasks.Change, error) {
		return c, failf(format, args...).with("dest", f.Path).with("src", source.Path)
	}
	switch unnamed := h.Source.Name == ""; {
	case unnamed && f.State() != "hard":
		return refuse("a new hard link needs src, the file it links to")
	case unnamed, f.Exists() && f.Inode == source.Inode:
		c, settles := adjust(f, h.Attributes, h.Times)
		return conclude(h, c, settles), h.Attributes.Unknown(f)
	case !source.Exists() || source.Dangling:
		return refuse("src does not exist")
	case f.State() == "hard" && !h.Force:
		return refuse("the path is a hard link to another file already; set force to true to replace it")
	case f.Kind == hostfile.Directory, f.State() == "file" && !h.Force:
		return refuse("the path is taken (its state is %s); set force to true to replace it", f.State())
	}
	c.Differ("link", describe(f.Kind, f.Target), "hard link to "+source.Path, "p="+sh.Word(f.At)+` t=`+sh.Word(path.Dir(f.At))+`/.hrun.$$.link
ln `+sh.Word(source.At)+` "$t" && { mv -fT "$t" "$p" || ! rm -f "$t"; }`)
	adjusted, settles := adjust(source, h.Attributes, h.Times)
	c.Steps = append(c.Steps, adjusted.Steps...)
	c = conclude(h, c, settles)
	if f.Orphan {
		return refuse("cannot make the link: directory %s does not exist", path.Dir(f.Path))
	}
	return c, h.Attributes.Unknown(source)
}

func (h hardLink) Sample() (before, after string) {
	source := h.Attributes.Sample(h.Source, hostfile.Regular) + h.Times.sample()
	return hostfile.Sample(h.Path, 0, "", "") + source, h.Attributes.Sample(h.Path, hostfile.Regular) + h.Times.sample() + source
}
