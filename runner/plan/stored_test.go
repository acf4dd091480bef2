package plan

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestFileHidesWhatLooksSecret(t *testing.T) {
	task := func(digest, mode string) []Task {
		return []Task{{
			Host: "web", Task: "command login --password=hunter2", Result: report.Planned, Digest: digest,
			Steps: []Step{{"content", "token = old\n", "token = hunter2\n"}, {"mode", "none", mode}},
		}}
	}
	path, made := filepath.Join(t.TempDir(), "plan"), Plan{Tasks: task("a", "0600")}
	if err := made.Write(path); err != nil {
		t.Fatal(err)
	}
	if text, _ := os.ReadFile(path); strings.Contains(string(text), "hunter2") {
		t.Errorf("the file has the password:\n%s", text)
	}
	saved, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	for name, p := range map[string]Plan{"a saved plan": saved, "one that hides nothing": made} {
		if got := p.Compare(task("a", "0600")); got != nil {
			t.Errorf("%s differs from the same check: %v", name, &StaleError{Differences: got})
		}
		if p.Compare(task("b", "0600")) == nil || p.Compare(task("a", "0644")) == nil {
			t.Errorf("%s accepts another digest or mode", name)
		}
	}
}
