package plans

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/passwd"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/user"
)

// account is what a task asks of a user or a group, whichever task it is. It leaves the empty fields
// to the host.
type account struct {
	uid, gid             string
	group                string
	groups               []string // each may hold several names, with commas between them
	home, shell, comment string
	expires              string
}

// accountOf returns what a task asks for, if it manages a user or a group.
func accountOf(task tasks.Task) (a account, ok bool) {
	switch t := task.(type) {
	case passwd.Account:
		return account{
			uid: t.UID, group: t.Group, groups: t.Groups, home: t.Home.Path, shell: orEmpty(t.Shell), comment: orEmpty(t.Comment),
		}, true
	case user.Account:
		return account{
			uid: id(int64(t.UID)), group: t.Group, groups: t.Groups.Names, home: t.Home, shell: orEmpty(t.Shell), comment: orEmpty(t.Comment),
		}, true
	case user.User:
		return account{
			uid: id(t.UID), group: t.Group, groups: t.Groups.Names, home: t.Home, shell: t.Shell, comment: t.Comment, expires: t.Expires,
		}, true
	case passwd.Group:
		return account{gid: t.GID}, true
	case user.Group:
		return account{gid: id(t.GID)}, true
	}
	return account{}, false
}

func orEmpty(text *string) string { return *cmp.Or(text, new("")) }

// id returns a UID or a GID as text, or "" for 0, which means any.
func id(n int64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatInt(n, 10)
}

// groupList returns one spelling of a set of groups.
func groupList(lists ...string) string {
	names := strings.FieldsFunc(strings.Join(lists, ","), func(c rune) bool { return c == ',' || c == ' ' })
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// account notes a step of a user or a group. A new one gets all that its task asks for. For one that
// exists, each step has the new value of one attribute.
func (res *resource) account(task tasks.Task, step tasks.Step, dialect string) {
	wanted, known := accountOf(task)
	whole := step.Field == "user" || step.Field == "group"
	switch {
	case whole && step.Operation() == tasks.Remove:
		res.setOfAccount(change, "remove", dialect)
	case whole && step.Operation() == tasks.Create:
		res.createAccount(wanted, dialect)
		if !known {
			res.why = cmp.Or(res.why, whyOtherTerms)
		}
	case step.Field == "groups" && known && groupList(wanted.groups...) == "":
		res.setOfAccount("groups", "(none)", dialect)
	case step.Field == "groups": // the step also has those that the user keeps
		res.setOfAccount("groups", groupList(step.Want), dialect)
	default:
		res.setOfAccount(step.Field, step.Want, dialect)
	}
}

func (res *resource) createAccount(a account, dialect string) {
	for name, value := range map[string]string{
		change: "create", "uid": a.uid, "gid": a.gid, "group": a.group, "groups": groupList(a.groups...),
		"home": a.home, "shell": a.shell, "comment": a.comment, "expires": a.expires,
	} {
		if value != "" {
			res.setOfAccount(name, value, dialect)
		}
	}
}

func (res *resource) setOfAccount(name, value, dialect string) {
	a := attribute{value: value}
	switch name {
	case change, "uid", "gid", "groups", "comment":
	case "group": // one task may spell out the default
		a.dialect = dialect
	case "home", "shell": // likewise, and only the host can expand a path
		a.dialect = dialect
		a.ownWords = strings.ContainsAny(value, "~$")
	default:
		a.dialect = dialect
		a.ownWords = true
	}
	res.attributes[name] = a
}
