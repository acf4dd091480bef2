package packages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// difference collects what differs, and what is to be done.
type difference struct {
	known
	changes
	was, want []string
}

// Plan returns up to five steps, in order: release holds, mark packages as
// manually installed, change packages, finish an earlier transaction, and set
// holds.
func (s Set) Plan(got string) (c tasks.Change, err error) {
	earlier, got := cutUnfinished(got)
	k, err := parse(got)
	if err != nil {
		return c, err
	}
	s = s.on(k)
	d := difference{known: k}
	d.compare(s)
	m := managers[k.manager]
	if len(s.Held)+len(s.Released) > 0 && m.hold(s.Held, true) == "" {
		return c, &tasks.FinalError{Err: fmt.Errorf("%s cannot hold packages", k.manager)}
	}
	if err := d.obeyHolds(s); err != nil {
		return c, err
	}
	c.Steps = append(c.Steps, d.holds(m, released, s.Released)...)
	c.Steps = append(c.Steps, d.marks(m, s)...)
	if len(d.want) > 0 {
		step := transactionStep(d.was, d.want, m.transaction(s, d.changes))
		step.Preview = m.preview(s, d.changes)
		c.Steps = append(c.Steps, step)
	}
	earlier.plan(&c, d.was, s.asked(), s.LockTimeout)
	c.Steps = append(c.Steps, d.holds(m, held, s.Held)...)
	excuseStaleMarker(&c)
	if d.old && len(s.Latest) > 0 && len(d.want) == 1 && len(c.Steps) == 1 {
		c.Found = pkglists.Unknown
		if d.listed {
			c.Found = pkglists.Old
		}
	}
	return c, nil
}

// marker is a manager that removes automatically installed packages once
// nothing depends on them.
type marker interface {
	// manual returns a script that marks packages as manually installed.
	manual(s Set, specs []string) sh.Script
}

// marks returns the step that marks requested packages as manual if they were
// installed as dependencies. It must precede removals. Installing or upgrading
// a package by name marks it implicitly.
func (d *difference) marks(m manager, s Set) []tasks.Step {
	marker, ok := m.(marker)
	if !ok {
		return nil
	}
	var wrong, was, want []string // wrong with their versions, which apk keeps
	for _, spec := range slices.Concat(s.Names, s.Latest) {
		n, _, _ := strings.Cut(spec, "=")
		if d.auto[n] && d.pkg(n).state == installed && !slices.Contains(d.install, spec) && !slices.Contains(d.upgrade, n) && !slices.Contains(wrong, spec) {
			wrong = append(wrong, spec)
			was, want = append(was, n+" automatic"), append(want, n+" manual")
		}
	}
	if wrong == nil {
		return nil
	}
	marked := strings.Join(bare(wrong), " ") + " as manually installed"
	return []tasks.Step{{
		Op: tasks.Update, Field: "marked", Was: strings.Join(was, "\n"), Want: strings.Join(want, "\n"), Do: marker.manual(s, wrong),
		Summary: tasks.Summary{Planned: "would mark " + marked, Done: "marked " + marked},
	}}
}

// compare finds the differences between the host and the set.
func (d *difference) compare(s Set) {
	for _, spec := range s.Names {
		n, v, exact := strings.Cut(spec, "=")
		is := d.pkg(n)
		switch {
		case exact && !d.at(n, v):
			d.differ(&d.install, spec, n, is.String(), v)
		case is.state != installed:
			d.differ(&d.install, spec, n, is.String(), installed)
		}
	}
	if d.old && len(s.Latest) > 0 {
		d.was = append(d.was, fmt.Sprintf("lists of packages older than %v", s.age()))
		d.want = append(d.want, "newer lists, and what they offer")
	}
	for _, n := range s.Latest {
		is := d.pkg(n)
		offer := d.offers[n]
		switch {
		case is.state != installed && offer == "":
			d.differ(&d.upgrade, n, n, is.String(), latest)
		case is.state != installed, offer != "" && !d.at(n, offer):
			d.differ(&d.upgrade, n, n, is.String(), offer)
		case d.old && (!is.held || slices.Contains(s.Released, n)):
			d.upgrade = append(d.upgrade, n)
		}
	}
	for _, n := range s.Absent {
		if is := d.pkg(n); is.state != notInstalled && (is.state != configFiles || s.Purge) {
			d.differ(&d.remove, n, n, is.String(), notInstalled)
		}
	}
}

func (d *difference) differ(do *[]string, spec, name, was, want string) {
	*do = append(*do, spec)
	if do != &d.remove && d.pkg(name).state != installed {
		d.missing = append(d.missing, name)
	}
	d.was = append(d.was, name+" "+was)
	d.want = append(d.want, name+" "+want)
}
