package file_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// Many changed files must not take a probe each.
func TestFilesThatDifferAreAnswered(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("a line\n", 2000)
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			p := filepath.Join(h.Root, "file")
			for old, shown := range map[string]bool{
				"": true, "no newline": true, " a\\b \x81\n\n": true, "a\x00b\n": false,
				long + "\n.\n": true, long + "\x00": false, strings.Repeat(long, 5): false,
			} {
				if err := os.WriteFile(p, []byte(old), 0o644); err != nil {
					t.Fatal(err)
				}
				for _, task := range []tasks.Task{file.Content{Path: p, Body: "new", Owner: "daemon:daemon"}, file.Secret{Path: p, Body: sh.NewSecret("a secret")}} {
					_, secret := task.(file.Secret)
					got, ok := h.Answer(task)
					if want := h.Probe(task); !ok || got != want || old != "" && strings.HasSuffix(got, old) != (shown && !secret) {
						t.Errorf("%s, %T, %.20q: answered (%t) %.120q, and the probe prints %.120q", kind, task, old, ok, got, want)
					}
				}
			}
			for owner, exists := range map[string]bool{"daemon:daemon": true, "daemon:no-such": false, "no-such:0": false} {
				if _, ok := h.Answer(file.Content{Path: p + ".new", Owner: owner}); ok != exists {
					t.Errorf("%s: a new file of %s is answered: %t", kind, owner, ok)
				}
			}
		})
	}
}
