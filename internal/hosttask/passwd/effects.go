package passwd

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// Users and groups go by their names and by their numbers. The tasks alter the account files, but
// do not declare that they read them, because every account would then wait for the one before.
const (
	// Members is the list of members of a group, by the group's name.
	Members effect.Kind = "group members"

	// primaries are the users whose primary group is the one of that name or number.
	primaries effect.Kind = "primary group"
)

func groupFiles() []effect.Resource { return effect.Path.Of("/etc/group", "/etc/gshadow") }

func accountFiles() []effect.Resource {
	return append(effect.Path.Of("/etc/passwd", "/etc/shadow", "/etc/subuid", "/etc/subgid"), groupFiles()...)
}

// directory returns the home that the user will have. That of a new one may be a guess.
func (a account) directory(now state) string {
	return cmp.Or(now.more["target"], a.Home.Path, now.home, "/home/"+a.Name)
}

// keyFiles returns the halves of the SSH key, if one is wanted.
func (a account) keyFiles(now state) []effect.Resource {
	file := a.Key.File
	switch {
	case file == "":
		return nil
	case now.exists:
		file = now.more["keyfile"]
	case !path.IsAbs(file):
		file = path.Join(a.directory(now), file)
	}
	return effect.Path.Of(file, file+".pub")
}

// needsHome reports whether the plan depends on the home's existence.
func (a account) needsHome(now state) bool {
	return now.exists && (a.Home.Create || a.Home.Move || a.Key.File != "")
}

// ownGroup reports whether useradd(8) adds a group of the user's name.
func (a account) ownGroup(now state) bool {
	_, taken := now.group(a.Name)
	return !now.exists && a.Group == "" && !taken
}

// groups returns those that the plan depends on.
func (a account) groups(now state) []string {
	all := slices.Clone(a.wanted())
	if a.ownGroup(now) {
		all = append(all, a.Name)
	}
	if a.SetGroups {
		all = append(all, now.member...)
	}
	return all
}

func (a account) Effects(got string) effect.Effects {
	now, _ := parse(got)
	home, renumbers := a.directory(now), a.UID != "" && a.UID != now.uid
	e := effect.Manages(effect.User.Of(a.Name))
	e.Reads = append(e.Reads, effect.Group.Of(a.groups(now)...)...)
	if a.ownGroup(now) {
		e.Alters = append(e.Alters, effect.Group.Of(a.Name)...)
	}
	if a.needsHome(now) {
		e.Reads = append(e.Reads, effect.Path.Of(home)...)
	}
	e = effect.WithModel(e, a)

	e.Reads = slices.Concat(e.Reads, effect.User.Of(a.UID), a.keyFiles(now))
	e.Alters = slices.Concat(e.Alters, accountFiles(), Members.Of(a.Groups...), primaries.Of(a.Group))
	if a.SetGroups && !a.Append {
		e.Alters = append(e.Alters, Members.Of(now.member...)...)
	}
	if !now.exists || home != now.home {
		e.Alters = append(e.Alters, hostfile.Homes.Of(a.Name)...)
	}
	if renumbers {
		e.Alters = append(e.Alters, effect.User.Of(a.UID, now.uid)...)
	}
	primary, _ := now.group(a.Group)
	regroups := now.exists && a.Group != "" && primary.gid != now.gid
	if regroups {
		e.Alters = append(e.Alters, primaries.Of(now.gid)...)
	}
	switch {
	case now.exists && a.Home.Move && (home != now.home || now.has("moving")):
		e.Alters = append(e.Alters, effect.Tree.Of(home, now.home, now.more["moving"])...)
	case a.Home.Create && !now.has("home"), now.exists && (renumbers || regroups): // usermod(8) changes the owner of the files
		e.Alters = append(e.Alters, effect.Tree.Of(home)...)
	}
	if a.Key.File != "" && (a.Key.Force || !now.has("key")) {
		files := a.keyFiles(now)
		e.Alters = slices.Concat(e.Alters, files, effect.Path.Of(path.Dir(files[0].Name)))
	}
	if !now.exists {
		e = effect.With(e, effect.Preempted)
	}
	return e
}

// unnumbered stands for the number of a group that is only planned.
const unnumbered = "planned"

// joined starts the value of a user whose only planned change is to the supplementary groups. Their
// names follow.
const joined = "member of "

// Predict adds the planned groups, and follows changes to the user's memberships and home.
func (a account) Predict(got string, s effect.State) (string, error) {
	now, err := parse(got)
	if err != nil || got == "" {
		return "", effect.ErrUnpredictable
	}
	value, planned, err := s.Value(effect.Resource{Kind: effect.User, Name: a.Name})
	names, onlyJoined := strings.CutPrefix(value, joined)
	switch {
	case err != nil:
		return "", err
	case planned && !onlyJoined:
		return "", effect.ErrUnpredictable
	case planned:
		got = withMemberships(got, strings.Fields(strings.ReplaceAll(names, ",", " ")))
	}
	for _, name := range a.groups(now) {
		value, planned, err := s.Value(effect.Resource{Kind: effect.Group, Name: name})
		switch {
		case err != nil:
			return "", err
		case planned && value != effect.Created:
			return "", effect.ErrUnpredictable
		case planned:
			got += "group " + name + ":" + unnumbered + ":\n"
		}
	}
	return got, a.sameHome(now, s)
}

// withMemberships replaces the user's supplementary groups in a probe's output.
func withMemberships(got string, groups []string) string {
	lines := slices.DeleteFunc(slices.Collect(strings.Lines(got)), func(line string) bool { return strings.HasPrefix(line, "member ") })
	for _, name := range groups {
		lines = append(lines, "member "+name+"\n")
	}
	return strings.Join(lines, "")
}

// sameHome fails if a planned change creates or removes the home of a user that exists.
func (a account) sameHome(now state, s effect.State) error {
	home := a.directory(now)
	if !a.needsHome(now) || !path.IsAbs(home) {
		return nil
	}
	if altered, err := s.Alters(effect.Resource{Kind: effect.Path, Name: home}); err == nil && !altered {
		return nil
	}
	f, err := s.Stat(home)
	if err == nil && (f.Type != effect.Absent) != now.has("home") {
		return effect.ErrUnpredictable
	}
	return err
}

func (a account) Apply(got string, s effect.State) error {
	now, _ := parse(got)
	user := effect.Resource{Kind: effect.User, Name: a.Name}
	switch c, err := a.Plan(got); {
	case err != nil, now.exists && a.UID != "" && a.UID != now.uid:
		return effect.ErrUnpredictable
	case !now.exists:
		s.SetValue(user, effect.Created)
		if a.ownGroup(now) {
			s.SetValue(effect.Resource{Kind: effect.Group, Name: a.Name}, effect.Created)
		}
	case len(c.Steps) == 1 && c.Steps[0].Field == "groups":
		s.SetValue(user, joined+strings.TrimPrefix(c.Steps[0].Want, noGroups))
	default:
		s.SetValue(user, "modified")
	}
	return nil
}

// Effects has the group of the user's name, which userdel(8) may remove too.
func (r removal) Effects(got string) effect.Effects {
	now, _ := parse(got)
	e := effect.Effects{Reads: effect.User.Of(r.Name), Alters: slices.Concat(
		effect.User.Of(r.Name, now.uid), effect.Group.Of(r.Name), Members.Of(now.member...), primaries.Of(now.gid), accountFiles(),
		hostfile.Homes.Of(r.Name),
	)}
	if r.Home {
		e.Alters = append(e.Alters, effect.Tree.Of(cmp.Or(now.home, "/home/"+r.Name))...)
	}
	if now.exists && now.gid == now.uid { // the usual sign that the group is the user's own
		e.Alters = append(e.Alters, effect.Group.Of(now.gid)...)
	}
	return e
}

func (g group) Effects(got string) effect.Effects {
	now, _ := parse(got)
	old, exists := now.group(g.Name)
	e := effect.Manages(effect.Group.Of(g.Name))
	if !exists && !g.Absent {
		e = effect.WithModel(e, g)
		e = effect.With(e, effect.Preempted)
	}
	e.Reads = append(e.Reads, effect.Group.Of(g.GID)...)
	e.Alters = slices.Concat(e.Alters, effect.Group.Of(g.GID, old.gid), groupFiles())
	switch {
	case g.Absent && !g.Force:
		e.Reads = append(e.Reads, primaries.Of(g.Name, old.gid)...)
	case exists && g.GID != "" && g.GID != old.gid: // groupmod(8) takes its users along
		e.Alters = append(e.Alters, effect.Path.Of("/etc/passwd")...)
	}
	return e
}

// Predict is for a group that does not exist yet.
func (g group) Predict(got string, s effect.State) (string, error) {
	altered, err := s.Alters(effect.Resource{Kind: effect.Group, Name: g.Name})
	if err == nil && altered {
		err = effect.ErrUnpredictable
	}
	return got, err
}

func (g group) Apply(_ string, s effect.State) error {
	s.SetValue(effect.Resource{Kind: effect.Group, Name: g.Name}, effect.Created)
	return nil
}
