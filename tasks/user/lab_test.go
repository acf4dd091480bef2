//go:build lab

package user_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/user"
)

type site struct{ task tasks.Task }

func (s site) Build(p *recipes.Play) error { return p.On("box", s) }

func (s site) On(h *recipes.Host) error {
	h.Do(s.task)
	return nil
}

type box struct{ *containertest.Containers }

// resumes fails twice for a mount in the home, and then finishes without it.
func (b box) resumes(t *testing.T, task tasks.Task) {
	t.Helper()
	b.Sh("box", "mount --bind -o ro /home/ann/sub /home/ann/sub")
	for range 2 {
		_, err := b.Try(site{task})
		if err == nil {
			t.Errorf("%+v has succeeded", task)
		}
		t.Log(err)
	}
	b.Sh("box", "umount /home/ann/sub")
	if b.Apply(site{task}) != 1 || b.Apply(site{task}) != 0 {
		t.Errorf("%+v does not finish in one run", task)
	}
}

func (b box) want(t *testing.T, script sh.Script, want string) {
	t.Helper()
	got := strings.TrimSpace(b.Sh("box", script))
	if got != want {
		t.Errorf("%s prints %q, want %q", script, got, want)
	}
}

func TestLabUnfinishedWork(t *testing.T) {
	b := box{containertest.Start(t, "box", vm.Parameters{})}
	b.Sh("box", "mkdir /etc/skel/sub")
	for _, steps := range [][4]tasks.Task{
		{
			user.User{Name: "ann", CreateHome: true}, user.User{Name: "ann", UID: 3001},
			user.User{Name: "ann", Group: "users"}, user.User{Name: "ann", Absent: true, RemoveHome: true},
		},
		{
			user.Account{Name: "ann"}, user.Account{Name: "ann", UID: 3001},
			user.Account{Name: "ann", Group: "users"}, user.Account{Name: "ann", Absent: true, RemoveHome: true},
		},
	} {
		b.Apply(site{steps[0]})
		b.Sh("box", "echo /home/ann >/var/lib/hrun/user-1/ann.creation")
		_, err := b.Try(site{steps[0]})
		if err == nil || !strings.Contains(err.Error(), "the creation of /home/ann was interrupted") {
			t.Errorf("%+v: %v", steps[0], err)
		}
		b.Sh("box", "rm -r /home/ann")
		b.Apply(site{steps[0]})
		b.resumes(t, steps[1])
		b.resumes(t, steps[2])
		b.want(t, `find /home/ann -printf '%U:%g\n' | sort -u`, "3001:users")
		b.resumes(t, steps[3])
		b.want(t, "groupdel ann; ls -A /home | grep -e ann -e hrun; ls -A /var/lib/hrun/user-1", "")
	}
}
