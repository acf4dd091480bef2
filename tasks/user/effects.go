package user

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// The numbers of accounts, which must be unique.
const (
	uids tasks.Kind = "user id"
	gids tasks.Kind = "group id"
)

// modified is the forecast value of a user that keeps its name and numbers.
const modified = "modified"

func number(kind tasks.Kind, id int64) []tasks.Resource {
	if id == 0 {
		return nil
	}
	return kind.Of(strconv.FormatInt(id, 10))
}

// databases returns files that the tasks alter. They are not declared as read, or every account
// would wait for all others.
func databases(etc string, names ...string) (all []tasks.Resource) {
	for _, name := range names {
		all = append(all, tasks.Path.Of(below(etc, name))...)
	}
	return all
}

// groups returns the groups that the probe looks for by name.
func (u User) groups() []string {
	if u.numbered() {
		return append([]string{u.Name}, u.Groups.Names...)
	}
	return append([]string{u.Name, u.Group}, u.Groups.Names...)
}

// Effects implements [tasks.Declarer].
func (u User) Effects(got string) tasks.Effects {
	head, _, _ := strings.Cut(got, "\n")
	now, _ := parseEntry(u.Name, head) // without an entry, it declares what a new user needs
	e := effect.Manages(tasks.User.Of(u.Name))
	if !u.Absent {
		e.Reads = append(e.Reads, tasks.Group.Of(u.groups()...)...)
	}
	if u.Absent || !now.there && u.Group == "" {
		e.Alters = append(e.Alters, tasks.Group.Of(u.Name)...)
	}
	e = part.Managing(effect.WithModel(e, userModel{u}), number(uids, u.UID))
	e.Alters = append(e.Alters, databases(u.etc, "passwd", "shadow", "group", "gshadow")...)
	if u.numbered() {
		e.Reads = append(e.Reads, gids.Of(u.Group)...)
	}
	if !now.there && !u.Absent {
		e = effect.With(e, effect.Preempted)
	}
	_, left := remainder(got)
	home := cmp.Or(u.Home, now.home, left, "/home/"+u.Name)
	if u.CreateHome && now.there {
		e.Reads = append(e.Reads, tasks.Path.Of(home)...)
	}
	if u.touchesHome(got, now) {
		e.Alters = append(e.Alters, tasks.Tree.Of(home)...)
	}
	return e
}

// touchesHome reports whether the task may change the files in the home directory.
func (u User) touchesHome(got string, now account) bool {
	switch {
	case u.RemoveHome, isRenumbering(got):
		return true
	case now.there && u.UID != 0 && now.uid != strconv.FormatInt(u.UID, 10):
		return true
	case now.there && u.Group != "" && u.Group != now.gid && !strings.Contains(got, "\nprimary "+u.Group+"\n"):
		return true // usermod(8) gives the files the new group
	}
	return u.CreateHome && !strings.Contains(got, "\nhome directory\n")
}

// Effects implements [tasks.Declarer].
func (g Group) Effects(got string) tasks.Effects {
	e := part.Managing(effect.WithModel(effect.Manages(tasks.Group.Of(g.Name)), groupModel{g}), number(gids, g.GID))
	e.Alters = append(e.Alters, databases(g.etc, "group", "gshadow")...)
	switch there := strings.HasPrefix(got, "group "); {
	case g.Absent && strings.Contains(got, "\nprimary "):
		e.Reads = append(e.Reads, tasks.User.All()...)
	case !g.Absent && !there:
		e = effect.With(e, effect.Preempted)
	case there && g.GID != 0: // groupmod(8) updates the users whose primary group it is
		e.Alters = append(e.Alters, databases(g.etc, "passwd")...)
	}
	return e
}
