package rebuildtest_test

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A function of After that keeps its result must not get one that is only expected.

// statusSurvey sets a status, reads it back, and notes each one that it sees.
type statusSurvey struct {
	dir, status string
	seen        map[string]bool
}

func (s statusSurvey) Build(p *recipes.Play) error {
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: s.dir + "/status", Body: s.status})
		status := h.Task(command.Read{Name: "status", Script: sh.Cmd("cat", s.dir+"/status")})
		h.After(status, func(_ *recipes.Host, r recipes.Result) error {
			s.seen[r.Stdout] = true
			return nil
		})
		h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
			h.After(status, s.note)
			return nil
		})
		wasUp := false
		h.After(status, func(_ *recipes.Host, r recipes.Result) error {
			if r.Stdout == "up" {
				wasUp = true
			}
			return nil
		})
		h.After(status, func(h *recipes.Host, _ recipes.Result) error {
			h.Do(file.Content{Path: s.dir + "/report", Body: fmt.Sprint(wasUp)})
			return nil
		})
		return nil
	}))
}

func (s statusSurvey) note(_ *recipes.Host, r recipes.Result) error {
	s.seen[r.Stdout] = true
	return nil
}

// remoteClient has a host with an SSH connection, for which hrun looks further ahead than for a local one.
func remoteClient(t *testing.T) *runner.Client {
	inv := clientHosts(t, "web ansible_connection=ssh ansible_host=web.invalid")
	shell := local.Prefix(func(inventory.Host) []string { return []string{"env"} })
	return runner.New(inv, runner.Options{Dialers: transport.ByKind{inventory.SSH: shell}})
}

func TestAfterKeepsNoExpectedResult(t *testing.T) {
	t.Parallel()
	for name, ctx := range map[string]context.Context{"with source": t.Context(), "without source": withoutSource(t)} {
		client, dir := remoteClient(t), t.TempDir()
		for _, status := range []string{"up", "down"} {
			s := statusSurvey{dir, status, map[string]bool{}}
			_, err := client.Check(ctx, s)
			if err != nil || len(s.seen) > 0 {
				t.Errorf("%s: a check has seen %v; error: %v", name, s.seen, err)
			}
			_, err = client.Apply(ctx, s)
			if err != nil || len(s.seen) != 1 || !s.seen[status] {
				t.Errorf("%s: for %s, the program has seen %v; error: %v", name, status, s.seen, err)
			}
			report, _ := os.ReadFile(dir + "/report")
			if string(report) != fmt.Sprint(status == "up") {
				t.Errorf("%s: for %s, the host has %q", name, status, report)
			}
		}
	}
}
