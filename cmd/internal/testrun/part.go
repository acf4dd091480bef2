package main

import (
	"fmt"
	"strings"
)

// docTests is the package that tests the manual.
const docTests = "internal/dev/doctest"

// archTests is the package whose tests read the source of all others.
const archTests = "internal/dev/archtest"

// rebuildTests is a package without code of its own, whose tests use the engine from several goroutines.
const rebuildTests = "runner/rebuildtest"

// manualTest runs the commands of the manual.
const manualTest = docTests + ".TestManual"

// part is what a run of "test" includes.
type part struct {
	packages bool // the tests without tags, except for those of manual and temporal
	race     bool // some of those, with the race detector
	manual   bool
	temporal bool // the nested module, whose tests may have to build a server
	labs     bool
}

// partNamed returns the part for a value of -run. Together, "" and "slow" include all tests.
func partNamed(name string) (part, error) {
	p, known := map[string]part{
		"":         {packages: true},
		"slow":     {race: true, manual: true, temporal: true, labs: true},
		"race":     {race: true},
		"manual":   {manual: true},
		"labs":     {labs: true},
		"packages": {packages: true, race: true, manual: true, temporal: true},
	}[name]
	if !known {
		return part{}, fmt.Errorf("no part is named %q; use slow, labs, race, manual or packages", name)
	}
	return p, nil
}

// includes reports whether a part runs a test.
func (s *source) includes(p part, d declaration) bool {
	switch {
	case d.kind == soak:
		return false
	case d.kind == lab:
		return p.labs
	case isNested(d.pkg):
		return p.temporal
	case d.String() == manualTest:
		return p.manual
	}
	return p.packages || p.race && s.alwaysRacing(d.pkg)
}

// alwaysRacing reports whether "test" uses the race detector on a package. The largest ones take
// too long, and are left to "soak".
func (s *source) alwaysRacing(pkg string) bool {
	switch pkg {
	case "runner/internal/engine/racetest", "runner/simulation", "runner/internal/converge", "runner/internal/schedule":
		return true
	case "runner/internal/distributed/journal", "runner/internal/distributed", "internal/jinja", docTests:
		return false
	}
	engine := strings.HasPrefix(pkg, "runner/") || strings.HasPrefix(pkg, "internal/")
	return engine && s.racing(pkg) && !strings.HasPrefix(pkg, "internal/ansible/")
}
