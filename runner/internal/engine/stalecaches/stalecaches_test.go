package stalecaches_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/engine/stalecaches"
)

// changedFile returns one that has gone from version 1.4.0 to 1.5.0.
func changedFile(t *testing.T) cachedfile.Change {
	path := filepath.Join(t.TempDir(), "version")
	var watch cachedfile.Watch
	for _, version := range []string{"1.4.0", "1.5.0"} {
		err := os.WriteFile(path, []byte(version), 0o600)
		if err != nil {
			t.Fatal(err)
		}
		watch.Follow(path)
	}
	watch.Refresh(nil, 1)
	change, _ := watch.ChangeOf(path)
	return change
}

func step(host, title, text string) stepid.Step {
	return stepid.Step{Host: host, Line: "shop.go:12", Title: title, Content: stepid.Of(text)}
}

func TestRepeated(t *testing.T) {
	type steps = []stepid.Step
	showing := steps{step("web", "page", "1.4.0"), step("db", "page", "steady")}
	encoded := steps{step("web", "page", "MS40LjA"), step("web", "unit", "steady"), step("db", "page", "MS40LjA")}
	for name, c := range map[string]struct {
		refused, later     steps
		fails, isForgotten bool
	}{
		"the same steps":              {showing, showing, true, false},
		"another host":                {showing, steps{step("web2", "page", "1.4.0")}, true, false},
		"only a host without content": {showing, showing[1:], false, false},
		"another task of the line":    {showing, steps{step("web", "other", "1.4.0")}, false, false},
		"the new content":             {showing, steps{step("web", "page", "1.5.0")}, false, true},

		"encoded, and the same":        {encoded, encoded, true, false},
		"encoded, on fewer hosts":      {encoded, encoded[2:], true, false},
		"encoded, with a further step": {encoded, append(steps{step("db", "other", "")}, encoded...), true, false},
		"a recipe that shares a step":  {encoded, encoded[1:2], false, false},
		"encoded, and new":             {encoded, steps{step("db", "page", "MS41LjA")}, false, true},
	} {
		refusal := stalecaches.NewRefusal(changedFile(t))
		for _, s := range c.refused {
			refusal.Add(s)
		}
		var memory stalecaches.Memory
		memory.Add(refusal)
		fails := len(memory.Repeated(stalecaches.Run{Listed: c.later, Reached: c.later})) > 0
		if fails != c.fails || memory.IsEmpty() != c.isForgotten {
			t.Errorf("%s: the run fails: %t; the refusal is forgotten: %t", name, fails, memory.IsEmpty())
		}
	}
}
