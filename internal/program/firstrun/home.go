package firstrun

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/user"
)

// homelessUser is one that a step has created without a home directory.
type homelessUser struct {
	name, home string
	creator    *Step
}

// noteHomeless takes a step that has created something, before the machine knows of that.
func (m *Machine) noteHomeless(s *Step) {
	var name, home string
	switch u := s.Task.(type) {
	case user.User:
		if !u.CreateHome {
			name, home = u.Name, u.Home
		}
	case user.Account:
		if u.NoHome {
			name, home = u.Name, u.Home
		}
	}
	_, mayHaveExisted := m.first[effect.Resource{Kind: effect.User, Name: name}]
	if name == "" || mayHaveExisted || isStandardAccount(name) {
		return
	}
	home = path.Clean(cmp.Or(home, "/home/"+name))
	if path.IsAbs(home) && firstUnusual(home) == home { // below another unusual directory, software may have brought it
		m.homeless = append(m.homeless, homelessUser{name, home, s})
	}
}

// forgetHomeless takes any step. A further task for a user may give it a home elsewhere.
func (m *Machine) forgetHomeless(d declaration) {
	m.homeless = slices.DeleteFunc(m.homeless, func(u homelessUser) bool {
		return u.creator != d.step && slices.Contains(d.Alters, effect.Resource{Kind: effect.User, Name: u.name})
	})
}

// findMissingHome returns an error if a step needs the home of such a user, and no earlier one has had to do with that.
func (m *Machine) findMissingHome(d declaration) error {
	if m.unknown || d.step.MayFail {
		return nil
	}
	for _, u := range m.homeless {
		home := effect.Resource{Kind: effect.Path, Name: u.home}
		_, mayExist := m.first[home]
		if mayExist || isWithin(u.home, m.filled) {
			continue
		}
		if d.homeOwner() == u.name || d.needs(home) {
			return fmt.Errorf("host %s: %s needs %s, but %s does not create that home; a run on a new host fails unless it does. "+
				`If your hosts have the user already, pass its "after" sample to World.Prints`, d.step.Host, mention(d.step), u.home, mention(u.creator))
		}
	}
	return nil
}

// homeOwner returns the user in whose home the step writes. Its effects only have a guess of the path.
func (d declaration) homeOwner() string {
	switch t := d.step.Task.(type) {
	case openssh.AuthorizedKeys:
		return t.User
	case openssh.KnownHost:
		return t.User
	}
	return ""
}
