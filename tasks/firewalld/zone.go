package firewalld

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Zone is a zone. It reaches the running configuration only by a reload, which discards all
// settings that are not permanent.
type Zone struct {
	Name string

	// Target is for packets that nothing else matches: default, ACCEPT, DROP or REJECT.
	// Empty leaves it alone.
	Target string

	Absent bool
	Scope  Scope // Permanent leaves out the reload; Runtime is not possible
}

var (
	_ tasks.Task    = Zone{}
	_ tasks.Sampler = Zone{}
)

var (
	zoneForm   = lazyregexp.New(`^\w[\w/-]*$`)
	targetLine = lazyregexp.New(`(?m)^ +target: %*(\w+)`)
)

// Validate checks the name, the target and the scope.
func (z Zone) Validate() error {
	switch {
	case !zoneForm().MatchString(z.Name):
		return fmt.Errorf("%q is not a valid zone name", z.Name)
	case !slices.Contains([]string{"", "default", "ACCEPT", "DROP", "REJECT"}, z.Target):
		return fmt.Errorf("%q is not a target; use default, ACCEPT, DROP or REJECT", z.Target)
	case z.Scope == Runtime:
		return errors.New("a zone must be permanent")
	}
	return z.Scope.validate()
}

func (z Zone) String() string { return "firewalld zone " + z.Name + z.Scope.suffix() }

// Probe prints the zone in each configuration.
func (z Zone) Probe() sh.Script { return z.Scope.probe("--info-zone=" + z.Name) }

// Plan changes the permanent configuration, and reloads it if the running one differs.
func (z Zone) Plan(got string) (c tasks.Change, err error) {
	if err := z.Validate(); err != nil {
		return c, err
	}
	answers, err := z.Scope.answers(got)
	if err != nil {
		return c, err
	}
	for _, a := range answers {
		was, want, target := "absent", "present", "default"
		if m := targetLine().FindStringSubmatch(a.text); m != nil {
			was, target = "present", m[1]
		} else if !a.noZone() {
			return tasks.Change{}, fmt.Errorf("firewalld: %s", a.text)
		}
		exist := a.scope.command("--new-zone=" + z.Name)
		if z.Absent {
			want, exist = "absent", a.scope.command("--delete-zone="+z.Name)
		}
		set := a.scope.command("--zone="+z.Name, "--set-target="+z.Target)
		if a.scope == Runtime {
			exist, set = Runtime.command("--reload"), Runtime.command("--reload")
		}
		c.Differ(a.scope.label()+" zone", was, want, exist)
		if !z.Absent && (a.scope != Runtime || was == want) {
			c.Differ(a.scope.label()+" target", target, cmp.Or(z.Target, target), set)
		}
	}
	return c, nil
}

// Sample simulates a running firewalld without the zone.
func (z Zone) Sample() (before, after string) {
	before = z.Scope.sample("Error: INVALID_ZONE: " + z.Name)
	if z.Absent {
		return before, before
	}
	return before, z.Scope.sample(z.Name + "\n  target: " + cmp.Or(z.Target, "default"))
}
