package file

import (
	"cmp"
	"errors"
	"io/fs"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Permissions sets the mode and owner of an existing path, like Ansible's file module. Choose it over [Attributes]
// to follow links, for a mode in the notation of chmod(1), or to set the modes of a whole tree.
type Permissions struct {
	Path string // may start with ~

	// Set at most one of these; without them, the mode stays.
	Mode     fs.FileMode
	Symbolic string // such as "go-w" or "u=rwX,go=rX"

	Owner string // as in [Content]

	// Recursive gives the same to all below the directory, to its links, and to what they lead to. The task
	// fails at a link that leads out of it and is another user's, also once it has made it so.
	Recursive bool
}

func attributesOf(mode fs.FileMode, owner string) (a fileattr.Attributes, err error) {
	if mode == NoAccess {
		a.Mode = "0000"
	} else if m := mode &^ KeepMode; m != 0 {
		a.Mode, _ = fileattr.ParseMode(octal(m), false)
	}
	given := func(name string) string { return strings.TrimPrefix(name, "-") }
	user, group, _ := strings.Cut(owner, ":")
	a.Owner, a.Group = given(user), given(group)
	return a, cmp.Or(checkMode(mode&^KeepMode), checkOwner(owner))
}

func (p Permissions) task() ported.Task {
	a, err := attributesOf(p.Mode, p.Owner)
	switch {
	case p.Path == "":
		err = errors.New("the permissions have no Path")
	case p.Symbolic != "" && a.Mode != "":
		err = errors.New("set either Mode or Symbolic")
	case p.Symbolic != "" && err == nil:
		a.Mode, err = fileattr.ParseMode(p.Symbolic, false)
	}
	set := fileattr.Set{Path: hostfile.Path{Name: p.Path}, Attributes: a}
	if p.Recursive {
		return ported.Task{Inner: fileattr.Tree{Top: set}, Path: p.Path, Invalid: err}
	}
	return ported.Task{Inner: existingPath{set}, Path: p.Path, Invalid: err}
}

// existingPath has a sample in which the file is there.
type existingPath struct{ fileattr.Set }

func (e existingPath) Sample() (before, after string) {
	return fileattr.Attributes{}.Sample(e.Path, hostfile.Regular), e.Attributes.Sample(e.Path, hostfile.Regular)
}

var (
	_ tasks.Task     = Permissions{}
	_ tasks.Sampler  = Permissions{}
	_ tasks.Declarer = Permissions{}
)

// Validate checks the mode and the owner.
func (p Permissions) Validate() error { return p.task().Invalid }

// String returns "attributes of PATH".
func (p Permissions) String() string { return p.task().String() }

// Probe prints the type, mode and owner, and with Recursive each combination of them below.
func (p Permissions) Probe() sh.Script { return p.task().Probe() }

// Plan returns an error if the path, the user or the group does not exist.
func (p Permissions) Plan(got string) (tasks.Change, error) { return p.task().Plan(got) }

// Effects implements [tasks.Declarer].
func (p Permissions) Effects(got string) tasks.Effects { return p.task().Effects(got) }

// Sample simulates a file or an empty directory of root.
func (p Permissions) Sample() (before, after string) { return p.task().Sample() }
