package stalecaches_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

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

// observed returns a run of some stages, whose builds have read the files.
func observed(stages string, paths ...string) stalecaches.Observation {
	seen := stalecaches.Observation{Reads: map[string]bool{}, Stages: strings.Fields(stages)}
	for _, path := range paths {
		seen.Reads[path] = true
	}
	return seen
}

// outcome refuses some steps, and says what a later run leads to.
func outcome(file cachedfile.Change, refused []stepid.Step, first stalecaches.Observation, later []stepid.Step, second stalecaches.Observation) string {
	refusal := stalecaches.NewRefusal(file, first)
	refusal.AddKnown(refused)
	for _, s := range refused {
		refusal.Add(s)
	}
	var memory stalecaches.Memory
	memory.Add(refusal)
	certain, possible := memory.Repeated(stalecaches.Run{Listed: later, Reached: later, Observation: second})
	switch {
	case len(certain) > 0:
		return "fails"
	case len(possible) > 0:
		return "warns"
	case memory.IsEmpty():
		return "forgets"
	}
	return "passes"
}

func TestRetryWithOtherSteps(t *testing.T) {
	type steps = []stepid.Step
	file := changedFile(t)
	release := func(age time.Duration) string { return "release " + time.Now().Add(-age).Format(time.RFC3339) }
	showing := steps{step("web", "page", "1.4.0"), step("db", "page", "steady")}
	fresh := step("web", "other", "1.5.0") // it has never used the cache
	withConstant := steps{showing[0], step("web", "oldest supported", "1.4.0")}
	encoded := steps{step("web", "page", "MS40LjA"), step("web", "unit", "steady"), step("db", "page", "MS40LjA")}
	for name, c := range map[string]struct {
		refused, later steps
		want           string
	}{
		"the same steps":              {showing, showing, "fails"},
		"another host":                {showing, steps{step("web2", "page", "1.4.0")}, "fails"},
		"only a host without content": {showing, showing[1:], "passes"},
		"another task of the line":    {showing, steps{step("web", "other", "1.4.0")}, "passes"},
		"the new content":             {showing, steps{step("web", "page", "1.5.0")}, "forgets"},
		"new on only one host":        {showing, steps{showing[0], step("db", "page", "1.5.0")}, "fails"},
		"a title with the version":    {showing, steps{step("web", "page 1.5.0", "1.5.0")}, "forgets"},
		"a title with the time":       {steps{step("web", release(2*time.Second), "1.4.0")}, steps{step("web", release(0), "1.4.0")}, "fails"},

		"beside a step with new content":  {showing, steps{showing[0], fresh}, "fails"},
		"new content on another host":     {showing, steps{showing[0], step("db", "other", "1.5.0")}, "fails"},
		"only that other host":            {showing, steps{step("db", "other", "1.5.0")}, "passes"},
		"only a host that had it new":     {showing, steps{step("db", "page", "1.5.0")}, "passes"},
		"new beside a constant":           {withConstant, steps{step("web", "page", "1.5.0"), withConstant[1]}, "forgets"},
		"a new title beside a constant":   {withConstant, steps{step("web", "page 1.5.0", "1.5.0"), withConstant[1]}, "forgets"},
		"the same on another host":        {withConstant, steps{step("web2", "page", "1.5.0"), step("web2", "oldest supported", "1.4.0")}, "passes"},
		"a constant on another host":      {steps{showing[0], step("db", "schema", "1.4.0")}, steps{step("web", "page", "1.5.0"), step("db", "schema", "1.4.0")}, "forgets"},
		"new on one of two refused hosts": {steps{showing[0], step("db", "page", "1.4.0")}, steps{showing[0], step("db", "page", "1.5.0")}, "fails"},
		"one of two steps is gone":        {append(steps{fresh}, withConstant...), steps{showing[0], fresh}, "fails"},
		"only the step that was new":      {steps{showing[0], fresh}, steps{fresh}, "passes"},
		"a new title on another host":     {withConstant, steps{step("web2", "page 1.5.0", "1.5.0"), step("web2", "oldest supported", "1.4.0")}, "passes"},
		"hosts with their own steps":      {steps{showing[0], step("db", "schema", "1.4.0")}, steps{showing[0], fresh}, "fails"},

		"encoded, and the same":        {encoded, encoded, "fails"},
		"encoded, on fewer hosts":      {encoded, encoded[2:], "warns"},
		"encoded, with a further step": {encoded, append(steps{step("db", "other", "")}, encoded...), "fails"},
		"encoded, and another recipe":  {encoded, steps{step("web", "other", "")}, "passes"},
		"encoded, and new":             {encoded, steps{step("db", "page", "MS41LjA")}, "forgets"},
	} {
		got := outcome(file, c.refused, observed("build web", file.Path()), c.later, observed("build web"))
		if got != c.want {
			t.Errorf("%s: the client %s, want %q", name, got, c.want)
		}
	}
}

func TestRetryWhoseStepsMayBeIndependentOfTheFile(t *testing.T) {
	file := changedFile(t)
	steps := []stepid.Step{step("web", "page", "steady")}
	read, unread := observed("build web", file.Path()), observed("build web")
	for name, c := range map[string]struct {
		first, second stalecaches.Observation
		want          string
	}{
		"it is not read again":       {read, unread, "fails"},
		"it is read again":           {read, read, "forgets"},
		"the retry is not observed":  {read, stalecaches.Observation{Stages: read.Stages}, "warns"},
		"the retry lacks a stage":    {read, observed("web"), "warns"},
		"the file cannot be watched": {unread, unread, "warns"},
	} {
		got := outcome(file, steps, c.first, steps, c.second)
		if got != c.want {
			t.Errorf("%s: the client %s, want %q", name, got, c.want)
		}
	}
}
