package rebuildtest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestOldFileInTheEnvironmentFails(t *testing.T) {
	for _, exports := range []bool{false, true} {
		t.Setenv("APP_TEXT", "preset")
		r := &auditedRelease{artifact: newArtifact(t, nil), sameStage: true, role: func(r *auditedRelease, h *recipes.Host) {
			text := recipes.Must(os.ReadFile(r.dir + "/dist/app"))
			if exports {
				h.AddError(os.Setenv("APP_TEXT", string(text)))
			}
			h.After(h.Task(r.run("true")), func(h *recipes.Host, _ recipes.Result) error {
				r.shipped = append(r.shipped, h.Name)
				h.Do(file.Content{Path: r.dir + "/out/app", Body: os.Getenv("APP_TEXT")})
				return nil
			})
		}}
		r.write("dist/app", "old")
		_, err := r.client.Apply(t.Context(), r)
		if (err != nil) != exports || exports && !strings.Contains(fmt.Sprint(err), untestable) {
			t.Errorf("exports the file: %v; error: %v", exports, err)
		}
	}
}
