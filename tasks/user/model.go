package user

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// userModel lets a user join planned groups, and own planned files.
type userModel struct{ user User }

func (m userModel) Predict(got string, s effect.State) (string, error) {
	if err := untouched(tasks.Resource{Kind: tasks.User, Name: m.user.Name}, s); err != nil || m.user.Absent {
		return got, err
	}
	for _, group := range tasks.Group.Of(m.user.groups()...) {
		_, planned, err := s.Account(group.Kind, group.Name)
		if err != nil {
			return "", err
		}
		if planned {
			got = strings.Replace(got, "\nknown", "\nknown "+group.Name, 1)
		}
	}
	return got, nil
}

func (m userModel) Apply(got string, s effect.State) error {
	u := m.user
	own := tasks.Resource{Kind: tasks.User, Name: u.Name}
	if err := untouched(own, s); err != nil {
		return err
	}
	c, err := u.Plan(got)
	switch {
	case err == nil && c.Empty():
		return nil
	case err != nil, u.Absent, slices.ContainsFunc(c.Steps, func(step tasks.Step) bool { return step.Field == "uid" }):
		return effect.ErrUnpredictable
	}
	now, _ := parse(u.Name, got) // Plan has accepted it
	if now.there {
		s.SetValue(own, modified)
		return nil
	}
	s.SetValue(own, effect.Created)
	if u.Group == "" && !slices.Contains(now.known, u.Name) {
		s.SetValue(tasks.Resource{Kind: tasks.Group, Name: u.Name}, effect.Created)
	}
	return nil
}

// groupModel lets a group have planned members, and own planned files.
type groupModel struct{ group Group }

func (m groupModel) resource() tasks.Resource {
	return tasks.Resource{Kind: tasks.Group, Name: m.group.Name}
}

func (m groupModel) Predict(got string, s effect.State) (string, error) {
	id, planned, err := s.Account(tasks.Group, m.group.Name)
	switch {
	case err != nil || !planned:
		return got, err
	case m.group.Absent || m.group.GID != 0: // the steps would show the number, which is made up
		return "", effect.ErrUnpredictable
	}
	_, rest, _ := strings.Cut(got, "\n")
	return "group " + m.group.Name + ":" + strconv.Itoa(id) + "\n" + rest, nil
}

func (m groupModel) Apply(got string, s effect.State) error {
	if _, err := m.Predict(got, s); err != nil {
		return err
	}
	c, err := m.group.Plan(got)
	switch {
	case err == nil && c.Empty():
		return nil
	case err != nil, !strings.HasPrefix(got, "absent\n"):
		return effect.ErrUnpredictable
	}
	s.SetValue(m.resource(), effect.Created)
	return nil
}

// untouched fails if a planned change concerns the account.
func untouched(account tasks.Resource, s effect.State) error {
	altered, err := s.Alters(account)
	if err == nil && altered {
		return effect.ErrUnpredictable
	}
	return err
}
