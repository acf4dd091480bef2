package handlerid_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

func TestOfUndo(t *testing.T) {
	const (
		source = "internal/undo/undo.go:178 (built in)"
		own    = handlerid.NotePrefix + "abc built-in"
	)
	restart := hostrecord.Repeat{Unit: hostrecord.Unit{Name: "app.service"}, Verb: hostrecord.Restart}
	var none hostrecord.Repeat
	for title, c := range map[string]struct {
		name, source string
		notes        []string
		want         hostrecord.Repeat
	}{
		"restart":            {"restart app.service", source, []string{own}, restart},
		"without a note":     {"restart app.service", source, nil, restart},
		"from a checkout":    {"restart app.service", "/src/hrun/internal/undo/undo.go:90", []string{own}, restart},
		"of two undos":       {"restart app.service", source, []string{own, handlerid.NotePrefix + "def built-in"}, restart},
		"copy":               {"restart app.service [" + stepid.Short(own) + "]", source, []string{own}, restart},
		"daemon-reload":      {"reload systemd", source, []string{own}, hostrecord.Repeat{Verb: hostrecord.DaemonReload}},
		"shared with a user": {"restart app.service", source, []string{own, handlerid.NotePrefix + "def"}, none},
		"of another recipe":  {"restart app.service", "recipes/ship/rollout.go:118 (built in)", []string{own}, none},
		"without an origin":  {"restart app.service", "", nil, none},
		"of other work":      {"stop app.service", source, []string{own}, none},
	} {
		got, isOfUndo := handlerid.OfUndo(program.Record{Name: c.name, Notes: c.notes, Origin: program.Origin{Source: c.source}})
		if isOfUndo != (c.want != none) || isOfUndo && got != c.want {
			t.Errorf("%s: got %v, %v; want %v", title, got, isOfUndo, c.want)
		}
	}
}
