package user

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/keyfile"
	"github.com/hrun-dev/hrun/internal/hosttask/passwd"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Account manages a user as Ansible's user module does. Choose it over [User] to move a home directory, generate
// a key or clear a property, or for a user of a directory service. A zero field leaves that property alone.
// It treats interrupted work on the home directory as [User] does.
type Account struct {
	Name   string
	UID    int
	System bool // allocate a new user's UID from the system range

	Group  string     // the primary group; without it, useradd(8) decides
	Groups Membership // each name may hold several, with commas between them

	Comment, Shell *string

	Home     string // may start with ~
	NoHome   bool   // do not create a missing home directory
	MoveHome bool   // move the files if Home changes

	Password     sh.Secret // a crypt(5) hash, or a text such as "!" that no password matches
	KeepPassword bool      // only a new user gets Password
	Locked       *bool     // whether a "!" disables the password

	KeyType    string // such as "ed25519": generate ~/.ssh/id_TYPE, without a passphrase, if it is missing
	ReplaceKey bool   // generate it on every run

	Absent     bool // remove the user; only Name, RemoveHome and Force count
	RemoveHome bool
	Force      bool // remove the user even if logged in
}

func (a Account) task() ported.Task {
	groups := strings.Join(a.Groups.Names, ",")
	fields := a.Name + a.Group + groups + a.Home + a.Password.Reveal() + *cmp.Or(a.Comment, new("")) + *cmp.Or(a.Shell, new(""))
	var err error
	if a.Name == "" || a.Name[0] == '-' {
		err = fmt.Errorf("%q is not a valid name for a user", a.Name)
	} else if strings.ContainsAny(fields, ":\n\x00") {
		err = errors.New("no field of an account may contain a colon or a newline")
	}
	if a.Absent {
		return ported.Task{Inner: passwd.Removal{Name: a.Name, Force: a.Force, Home: a.RemoveHome}, Invalid: err}
	}
	t := passwd.Account{
		Name: a.Name, Group: a.Group, SetGroups: a.Groups.Exact || groups != "", Append: !a.Groups.Exact, Comment: a.Comment, Shell: a.Shell,
		Home: passwd.Home{Path: a.Home, Create: !a.NoHome, Move: a.MoveHome},
		Password: passwd.Password{
			Hash: a.Password, Given: !a.Password.IsZero(), Initial: a.KeepPassword,
			Lock: a.Locked != nil && *a.Locked, Unlock: a.Locked != nil && !*a.Locked,
		},
	}
	t.New.Flag("-r", a.System)
	if a.UID != 0 {
		t.UID = strconv.Itoa(a.UID)
	}
	for name := range strings.SplitSeq(groups, ",") {
		name = strings.TrimSpace(name)
		if name != "" {
			t.Groups = append(t.Groups, name)
		}
	}
	if a.KeyType != "" {
		t.Key = passwd.Key{File: ".ssh/id_" + a.KeyType, Force: a.ReplaceKey, Generator: keyfile.Generator{Type: a.KeyType, Comment: passwd.KeyComment}}
	}
	return ported.Task{Inner: t, Path: a.Home, Invalid: err}
}

var (
	_ tasks.Task      = Account{}
	_ tasks.Sampler   = Account{}
	_ tasks.Declarer  = Account{}
	_ tasks.Secretive = Account{}
)

// Validate checks the name, and that the fields fit in passwd(5). Its errors never include the password.
func (a Account) Validate() error { return a.task().Invalid }

// String returns "user NAME".
func (a Account) String() string { return a.task().String() }

// Probe prints the user's entries, but never the hash.
func (a Account) Probe() sh.Script {
	if a.Validate() != nil {
		return ""
	}
	return sh.Lines(sh.Subshell(a.task().Probe()), a.lookMore())
}

func (a Account) markers() markers { return markers{user: a.Name} }

// lookMore prints what the module's task does not know: unfinished work.
func (a Account) lookMore() sh.Script {
	switch {
	case a.Absent && a.RemoveHome:
		return a.markers().lookRemains()
	case a.Absent:
		return ""
	}
	return a.markers().lookUnfinished(a.UID != 0, a.Group != "", !a.NoHome)
}

// Plan returns an error if a group is missing, or if the UID is taken.
func (a Account) Plan(got string) (tasks.Change, error) {
	c, err := a.task().Plan(got)
	_, left := remainder(got)
	switch {
	case err != nil:
	case a.Absent && !c.Empty():
		c.Steps[0].Do = a.markers().remove(c.Steps[0].Do, a.RemoveHome)
	case a.Absent && left != "":
		return a.markers().planRemains(got)
	case !c.Empty() && c.Steps[0].Field == "user":
		c.Steps[0].Do = a.markers().add(c.Steps[0].Do, !a.NoHome, a.Home)
	default:
		a.markers().planOwners(&c, got)
		err = a.markers().planBegun(&c, got)
	}
	return c, err
}

// Effects implements [tasks.Declarer].
func (a Account) Effects(got string) tasks.Effects {
	e := a.task().Effects(got)
	_, home := remainder(got)
	entry := strings.Split(printed(got, "user"), ":")
	if isRenumbering(got) && len(entry) == 7 {
		home = entry[5]
	}
	if home != "" {
		e.Alters = append(e.Alters, tasks.Tree.Of(home)...)
	}
	return e
}

// Sample simulates a host that has the groups but not the user.
func (a Account) Sample() (before, after string) { return a.task().Sample() }

// Secrets returns the hash of the password.
func (a Account) Secrets() []sh.Secret { return []sh.Secret{a.Password} }
