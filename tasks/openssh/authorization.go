package openssh

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/keyfile"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Authorization adds keys to a user's authorized_keys or removes them, like Ansible's authorized_key. It sets
// owners and modes only when the keys change. Prefer [AuthorizedKeys], which also checks that sshd would trust the file.
type Authorization struct {
	User string
	Keys string // a key on each line, or a URL from which the host reads them on every run
	Path string // empty means ~/.ssh/authorized_keys of the user

	Options, Comment string // unless empty, they replace those in Keys

	Exclusive     bool // remove all other keys
	Absent        bool // remove these keys
	KeepDirectory bool // do not make the file's directory private to the user
}

func (a Authorization) task() ported.Task {
	t := keyfile.Authorization{User: a.User, Path: a.Path, Directory: !a.KeepDirectory, Keys: keyfile.List{
		Text: a.Keys, Absent: a.Absent, Exclusive: a.Exclusive,
		Options: a.Options, SetOptions: a.Options != "", Comment: a.Comment, SetComment: a.Comment != "",
	}}
	var err error
	if a.User == "" || strings.ContainsAny(a.User+a.Path+a.Options+a.Comment, "\n\r") {
		err = errors.New("an authorization needs a User, and only its Keys may have several lines")
	}
	return ported.Task{Inner: t, Path: a.Path, Invalid: err}
}

var (
	_ tasks.Task      = Authorization{}
	_ tasks.Sampler   = Authorization{}
	_ tasks.Declarer  = Authorization{}
	_ tasks.Secretive = Authorization{}
)

// Validate checks the user, the options and the comment.
func (a Authorization) Validate() error { return a.task().Invalid }

// String returns "authorized keys of USER".
func (a Authorization) String() string { return a.task().String() }

// Probe prints the file, after the keys at a URL.
func (a Authorization) Probe() sh.Script { return a.task().Probe() }

// Plan returns an error if there is no such user, or if a key is not valid.
func (a Authorization) Plan(got string) (tasks.Change, error) { return a.task().Plan(got) }

// Effects implements [tasks.Declarer].
func (a Authorization) Effects(got string) tasks.Effects { return a.task().Effects(got) }

// Sample simulates a user without keys.
func (a Authorization) Sample() (before, after string) { return a.task().Sample() }

// Secrets returns the credentials in a URL.
func (a Authorization) Secrets() []sh.Secret { return ported.Credentials(a.Keys) }
