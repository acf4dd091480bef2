package rebuildtest_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// The source of these recipes is this file, which shows no write. A process has only one trace, so they do not run in parallel.
func TestValueThatOtherCodeSavesOutOfSightGetsAWarning(t *testing.T) {
	shell := func(script string, args ...string) string {
		return string(recipes.Must(exec.Command("sh", append([]string{"-c", script, "sh"}, args...)...).Output()))
	}
	log := recipes.Must(os.CreateTemp(t.TempDir(), "log"))
	defer log.Close()
	for name, c := range map[string]struct {
		draw  func(a *artifact, path string) string
		warns bool
	}{
		"by a library": {warns: true, draw: (*artifact).draw},
		"by a program": {warns: true, draw: func(_ *artifact, path string) string { return shell(`echo "$1" | tee "$2"`, rand.Text(), path) }},
		"a time beside a program": {draw: func(*artifact, string) string {
			return fmt.Sprint(shell("echo v1"), time.Now().UnixNano())
		}},
		"a time beside other calls that open files": {draw: func(a *artifact, _ string) string {
			recipes.Must(fmt.Fprintln(log, "building"))
			recipes.Must(0, exec.Command("true").Run())
			_, _ = time.LoadLocation("Europe/Berlin") // the system may lack it
			root := recipes.Must(os.OpenRoot(a.dir))
			defer root.Close()
			_, _ = root.ReadFile("missing")
			return fmt.Sprint(time.Now().UnixNano())
		}},
		"a random value beside a log": {draw: func(*artifact, string) string {
			recipes.Must(fmt.Fprintln(log, "building"))
			return rand.Text()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			elsewhere := t.TempDir()
			a := newArtifact(t, nil)
			site := recipe(func(p *recipes.Play) error {
				token := c.draw(a, elsewhere+"/token")
				p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) { h.Do(a.compile("")) }))
				return p.On("web", asRole(func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/token", Body: token}) }))
			})
			result, err := a.client.Apply(t.Context(), site)
			warns := strings.Contains(strings.Join(result.Warnings, "\n"), "hosts may have other values than that file")
			if err != nil || warns != c.warns {
				t.Errorf("warnings: %q; error: %v", result.Warnings, err)
			}
		})
	}
}
