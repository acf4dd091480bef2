package recipes_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// markersOf returns those of scripts that have one title and one cause.
func markersOf(t *testing.T, secrets []string, scripts ...string) []program.Marker {
	s := recipes.Must(build(t, func(h *recipes.Host) {
		for _, value := range secrets {
			h.Conceal(sh.NewSecret(value))
		}
		cause := h.Task(note{Name: "release"})
		for _, script := range scripts {
			h.Task(command.Run{Name: "migrate", Script: sh.Script(script)}).IfChanged(cause)
		}
	}))
	return program.Unwrap(s.Handle())[0].Parts["a"].Work[0].Notify
}

func TestMarkersDoNotDependOnSecrets(t *testing.T) {
	stored := func(secrets ...string) (texts []string) {
		for _, m := range markersOf(t, secrets, "login "+secrets[0], "login "+secrets[1]) {
			texts = append(texts, m.Name, program.Notes(m))
		}
		return texts
	}
	if a, b := stored("hunter2", "xq"), stored("dragon", "zw"); !slices.Equal(a, b) || a[0] == a[2] {
		t.Errorf("the markers are\n%q\n%q", a, b)
	}
}

func TestMarkerFollowsItsTaskThroughEdits(t *testing.T) {
	left := markersOf(t, nil, "up ann", "up bob", "up cyd")[1]
	record := program.Record{Name: left.Name, Notes: strings.Split(program.Notes(left), "\n"), Origin: program.Origin{Task: "note release"}}
	for name, c := range map[string]struct {
		scripts []string
		want    []int
	}{
		"all are fixed":        {[]string{"up -f bob", "up -f cyd", "up -f ann"}, []int{0}},
		"all get an argument":  {[]string{"up eu cyd", "up us ann", "up uk bob"}, []int{2}},
		"it is rewritten":      {[]string{"repair", "up cyd", "up ann"}, []int{0}},
		"all are rewritten":    {[]string{"one", "two", "three"}, []int{1}},
		"another is added":     {[]string{"up abe", "up ann", "up cyd", "up bob"}, []int{3}},
		"the others are gone":  {[]string{"up bob"}, []int{0}},
		"it is gone":           {[]string{"up ann", "up cyd"}, nil},
		"only another is left": {[]string{"up ann"}, nil},
	} {
		var due []int
		for i, m := range markersOf(t, nil, c.scripts...) {
			if _, inherits := program.Inherit(m, record); inherits || m.Name == left.Name {
				due = append(due, i)
			}
		}
		if !slices.Equal(due, c.want) {
			t.Errorf("%s: the scripts %v are due, want %v", name, due, c.want)
		}
	}
}

// Hosts keep this note, so later releases must compute the same keys.
func TestStoredNoteOfAMarker(t *testing.T) {
	const stored = "work 1 48ddd458 513b6154"
	m := markersOf(t, nil, "up ann")[0]
	if got := program.Notes(m); got != stored+"\n" {
		t.Errorf("the note is %q", got)
	}
	record := program.Record{Name: m.Name, Notes: []string{stored}}
	if program.IsOfNamesake(m, record) {
		t.Error("the task disowns its own marker")
	}
}
