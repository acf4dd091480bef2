package plans

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/passwd"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/user"
)

type accountTask interface {
	tasks.Task
	tasks.Sampler
	tasks.Declarer
}

// checkOf returns a check of one task on a host where its probe prints got.
func checkOf(t *testing.T, task accountTask, got string) *Check {
	t.Helper()
	planned, err := task.Plan(got)
	must(t, err)
	for i, step := range planned.Steps {
		if step.Operation() == tasks.Create && (step.Field == "user" || step.Field == "group") {
			planned.Steps[i].Want = "any description"
		}
	}
	c := new(Check)
	c.Add(program.Planned{Step: &program.Step{Title: "account"}, Task: task, Steps: planned.Steps, Alters: task.Effects(got).Alters})
	return c
}

func attributesOf(findings []Finding) (names []string) {
	for _, f := range findings {
		names = append(names, f.Attribute)
	}
	return names
}

// ownUser is a task that the comparison does not know.
type ownUser struct{ user.User }

func TestNewAccountsAreComparedByTheirFields(t *testing.T) {
	const odd = "A, expires B, uid 1"
	for name, c := range map[string]struct {
		original, port     accountTask
		different, unknown []string
	}{
		"all fields": {
			original: passwd.Account{Name: "app", UID: "7", Group: "g", Groups: []string{"b", "a"}, Home: passwd.Home{Path: "/srv/a, b"}, Shell: new("/bin/sh"), Comment: new(odd)},
			port:     user.User{Name: "app", UID: 7, Group: "g", Groups: user.In("a", "b"), Home: "/srv/a, b", Shell: "/bin/sh", Comment: odd},
		},
		"all fields of an Account": {
			original: passwd.Account{Name: "app", UID: "7", Group: "g", Groups: []string{"b", "a"}, Home: passwd.Home{Path: "~/a"}, Shell: new("/bin/sh"), Comment: new(odd)},
			port:     user.Account{Name: "app", UID: 7, Group: "g", Groups: user.In("a, b"), Home: "~/a", Shell: new("/bin/sh"), Comment: new(odd)},
		},
		"all differ": {
			original:  passwd.Account{Name: "app", UID: "7", Group: "g", Groups: []string{"a"}, Home: passwd.Home{Path: "/a"}, Shell: new("/bin/sh"), Comment: new(odd)},
			port:      user.User{Name: "app", UID: 8, Group: "h", Groups: user.In("b"), Home: "/b", Shell: "/bin/bash", Comment: "A"},
			different: []string{"comment", "group", "groups", "home", "shell", "uid"},
		},
		"no groups":     {original: passwd.Account{Name: "app", Groups: []string{"a"}}, port: user.User{Name: "app"}, different: []string{"groups"}},
		"default shell": {original: passwd.Account{Name: "app"}, port: user.User{Name: "app", Shell: "/bin/sh"}, unknown: []string{"shell"}},
		"home to expand": {
			original: passwd.Account{Name: "app", Home: passwd.Home{Path: "~/a"}}, port: user.User{Name: "app", Home: "/root/a"}, unknown: []string{"home"},
		},
		"unknown task": {original: passwd.Account{Name: "app", UID: "7"}, port: ownUser{user.User{Name: "app", UID: 7}}, unknown: []string{""}},
		"same GID":     {original: passwd.Group{Name: "app", GID: "7"}, port: user.Group{Name: "app", GID: 7}},
		"other GID":    {original: passwd.Group{Name: "app", GID: "7"}, port: user.Group{Name: "app", GID: 8}, different: []string{"gid"}},
	} {
		t.Run(name, func(t *testing.T) {
			original, _ := c.original.Sample()
			port, _ := c.port.Sample()
			r := Compare(checkOf(t, c.original, original), checkOf(t, c.port, port), "")
			if !slices.Equal(attributesOf(r.Differences), c.different) || !slices.Equal(attributesOf(r.Unknown), c.unknown) {
				t.Errorf("want %q to differ and %q to be unknown, got %+v", c.different, c.unknown, r)
			}
			if c.different == nil && c.unknown == nil && len(r.Same) != 1 {
				t.Errorf("want one account that is the same, got %+v", r)
			}
		})
	}
}

func TestUserLeavesAllGroups(t *testing.T) {
	_, original := passwd.Account{Name: "app", Groups: []string{"a"}}.Sample()
	_, port := user.User{Name: "app", Groups: user.In("a")}.Sample()
	r := Compare(checkOf(t, passwd.Account{Name: "app", SetGroups: true}, original), checkOf(t, user.User{Name: "app", Groups: user.OnlyIn()}, port), "")
	if got, want := brief(r.Same, ""), "user app [] groups (none) / groups (none)"; got != want {
		t.Errorf("want %q to be the same, got %+v", want, r)
	}
}
