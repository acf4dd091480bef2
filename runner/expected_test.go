package runner_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestNestedPathsTakeTwoTrips(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	_, sum, err := l.run(false, l.stage("s", func(h *recipes.Host) {
		h.Do(
			file.Directory{Path: l.path("a", "1")},
			file.Directory{Path: l.path("a", "1/2")},
			file.Directory{Path: l.path("a", "1/2/3")},
			file.Content{Path: l.path("a", "1/2/3/f"), Body: "one"},
			file.Directory{Path: l.path("a", "x/y/z"), Parents: true},
			file.Directory{Path: l.path("a", "x/y/sibling"), Parents: true},
			file.Content{Path: l.path("a", "x/y/z/f"), Body: "two"},
			file.Link{Path: l.path("a", "x/link"), Target: "y/z/f"},
		)
	}))
	if c := sum.Hosts["a"]; err != nil || c.Trips != 2 || c.Changed != 8 || l.read("a", "1/2/3/f")+l.read("a", "x/link") != "onetwo" {
		t.Errorf("%v, %+v\n%s", err, c, l.tree())
	}
}

func TestWrongExpectationIsNotApplied(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	_, sum, err := l.run(false, l.stage("s", func(h *recipes.Host) {
		h.Do(file.Directory{Path: l.path("a", "1")}, file.Content{Path: l.path("a", "other/f")})
	}))
	if _, missing := errors.AsType[*file.MissingError](err); !missing || sum.Hosts["a"].Changed != 1 {
		t.Errorf("%v, %+v", err, sum.Hosts["a"])
	}
}
