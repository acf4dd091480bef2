// Package passwd has the tasks that manage users and groups as Ansible's modules do.
package passwd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Account is the task that makes a user present. Zero fields are left alone.
type Account = account

type account struct {
	Name, UID     string
	Shared, Local bool // Shared: the UID may be another user's too

	Group             string
	Groups            []string
	SetGroups, Append bool

	Comment, Shell *string
	Home           Home
	Password       Password
	Key            Key
	New            Options // for useradd(8)
}

func (a account) String() string { return "user " + a.Name }

func (a account) Secrets() []sh.Secret { return []sh.Secret{a.Password.Hash, a.Key.Passphrase} }

func (a account) Probe() sh.Script { return a.Question().Probe }

// PrintsOnlyText reports whether the probe never prints a NUL byte, so that a shell can compare its output.
func (account) PrintsOnlyText() bool { return true }

func (a account) wanted() []string {
	if a.Group == "" {
		return a.Groups
	}
	return append([]string{a.Group}, a.Groups...)
}

func (a account) Question() tasks.Question {
	l := lookup{user: a.Name, uid: a.UID, groups: a.wanted(), also: a.Name, local: a.Local}
	var shell sh.Script
	if a.Shell != nil && strings.ContainsAny(*a.Shell, "~$") {
		shell = `printf 'shell %s\n' ` + hostfile.Path{Name: *a.Shell}.Word() + "\n"
	}
	return l.question(shell + a.Password.look() + a.Home.look(a.Name) + a.Key.look())
}

func (a account) Plan(got string) (c tasks.Change, err error) {
	now, err := parse(got)
	if err != nil {
		return c, err
	}
	if shell, expanded := now.more["shell"]; expanded {
		a.Shell = &shell
	}
	if now.exists {
		a.modify(&c, now)
	} else {
		a.add(&c, now)
	}
	a.Password.plan(&c, a.Name, now)
	again, err := a.Key.plan(&c, a, now)
	if again {
		c = hostfile.Unverified(c, a.Probe())
	}
	if a.UID != now.uid && len(now.owners) > 0 && !a.Shared {
		err = fmt.Errorf("UID %s is not unique: it belongs to %s", a.UID, now.owners[0])
	}
	for _, g := range slices.Backward(a.wanted()) {
		if _, ok := now.group(g); !ok {
			err = MissingGroup(g)
		}
	}
	return equipped(c, now, err)
}

func (a account) add(c *tasks.Change, now state) {
	text := func(s *string) string { return *cmp.Or(s, new("")) }
	args, groups, dir := slices.Clone(a.New), strings.Join(a.Groups, ","), now.more["target"]
	_, named := now.group(a.Name)
	args.Value("-u", a.UID)
	args.Flag("-o", a.Shared && a.UID != "")
	args.Value("-g", a.Group)
	args.Flag("-N", a.Group == "" && named)
	args.Value("-G", groups)
	args.Value("-c", text(a.Comment))
	if a.Shell != nil {
		args = append(args, "-s", *a.Shell)
	}
	args.Value("-d", dir)
	if a.Password.onlyAtFirst() {
		args.Value("-p", unfinished)
	}
	if a.Home.Create {
		args.Flag("-m", true)
		args.Value("-k", a.Home.Skeleton)
	} else {
		args.Flag("-M", true)
	}
	want := describe("uid", a.UID, "group", a.Group, "groups", groups, "home", dir, "shell", text(a.Shell), "comment", text(a.Comment))
	c.Differ("user", "absent", want, sh.Lines(a.Home.parents(dir), login.Start+sh.Cmd("useradd", append(args, a.Name)...)))
}

func (a account) usermod(args ...string) sh.Script {
	return login.Start + sh.Cmd("usermod", append(args, a.Name)...)
}

func (a account) modify(c *tasks.Change, now state) {
	set := func(field, was, want string, args ...string) {
		c.Add(tasks.Step{Op: tasks.Update, Field: field, Was: was, Want: want, Do: a.usermod(append(args, want)...)})
	}
	if a.UID != "" {
		var args Options
		args.Flag("-o", a.Shared)
		set("uid", now.uid, a.UID, append(args, "-u")...)
	}
	if g, _ := now.group(a.Group); a.Group != "" && g.gid != now.gid {
		set("group", now.gid, a.Group, "-g")
	}
	if a.SetGroups {
		a.join(c, now)
	}
	if a.Comment != nil {
		set("comment", now.comment, *a.Comment, "-c")
	}
	if a.Shell != nil {
		set("shell", now.shell, *a.Shell, "-s")
	}
	a.Home.plan(c, a, now)
}

const noGroups = "(none)"

// join plans the supplementary groups.
func (a account) join(c *tasks.Change, now state) {
	var names []string
	for _, key := range a.Groups {
		g, _ := now.group(key)
		names = append(names, cmp.Or(g.name, key))
	}
	do := a.usermod("-G", strings.Join(names, ","))
	if a.Append {
		do, names = a.usermod("-a", "-G", strings.Join(names, ",")), append(names, now.member...)
	}
	list := func(names []string) string {
		return cmp.Or(strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ","), noGroups)
	}
	c.Add(tasks.Step{Op: tasks.Update, Field: "groups", Was: list(now.member), Want: list(names), Do: do})
}

// Sample simulates a host that has the groups but not the user.
func (a account) Sample() (before, after string) {
	before, gid := "tools\n", "1000"
	for i, g := range a.wanted() {
		id := fmt.Sprint(2000 + i)
		if strings.Trim(g, "0123456789") == "" {
			id = g
		}
		before += "group " + g + ":" + id + ":\n"
		if g == a.Group {
			gid = id
		}
	}
	if a.Home.Path != "" {
		before += "target " + a.Home.Path + "\n"
	}
	dir := cmp.Or(a.Home.Path, "/home/"+a.Name)
	after = before + fmt.Sprintf("user %s:x:%s:%s:%s:%s:%s\n", a.Name, cmp.Or(a.UID, "1000"), gid, *cmp.Or(a.Comment, new("")), dir, *cmp.Or(a.Shell, new("/bin/sh")))
	for _, g := range a.Groups {
		after += "member " + g + "\n"
	}
	return before, after + a.Password.sample() + "home\nkey\n"
}

// Removal is the task that makes a user absent.
type Removal = removal

type removal struct {
	Name               string
	Force, Home, Local bool
}

func (r removal) String() string { return "user " + r.Name }

func (r removal) Probe() sh.Script { return r.Question().Probe }

// PrintsOnlyText reports whether the probe never prints a NUL byte, so that a shell can compare its output.
func (removal) PrintsOnlyText() bool { return true }

func (r removal) Question() tasks.Question { return lookup{user: r.Name, local: r.Local}.question("") }

func (r removal) Plan(got string) (c tasks.Change, err error) {
	now, err := parse(got)
	if !now.exists {
		return tasks.Change{Tentative: "the user does not exist"}, err
	}
	var args Options
	args.Flag("-f", r.Force)
	args.Flag("-r", r.Home)
	was := "present"
	if r.Home {
		was = describe("with the files in", now.home)
	}
	c.Differ("user", was, "absent", login.Start+sh.Cmd("userdel", append(args, r.Name)...))
	return equipped(c, now, err)
}

func (removal) Sample() (before, after string) { return "tools\n", "tools\n" }
