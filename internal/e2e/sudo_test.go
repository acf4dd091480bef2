//go:build lab

package e2e_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

// users writes a file as each of three users. Root's is large enough to be uploaded.
type users struct{}

func (r users) Build(p *recipes.Play) error { return p.On("node01", r) }

func (users) On(h *recipes.Host) error {
	h.Task(file.Content{Path: "/etc/by-root", Body: strings.Repeat("line\n", 300_000)}).As("root")
	h.Task(file.Content{Path: "/tmp/by-nobody", Body: "it's me\n"}).As("nobody")
	h.Task(command.Command{Name: "own", Script: "touch /tmp/by-login", Creates: "/tmp/by-login"})
	return nil
}

func (l lab) otherUsersThroughSudo(t *testing.T) {
	const files = "/etc/by-root /tmp/by-nobody /tmp/by-login"
	defer l.On(t, "node01", "rm -f "+files)
	l.Apply(t, "users", "-e", "ansible_become=false")
	if got := strings.Fields(l.On(t, "node01", "stat -c %U "+files)); strings.Join(got, " ") != "root nobody debian" {
		t.Errorf("the owners are %q", got)
	}
	if again := l.Summary(t, "users", "-e", "ansible_become=false")["node01"]; again.Changed != 0 || again.Trips != 1 {
		t.Errorf("second run: %+v", again)
	}
}
