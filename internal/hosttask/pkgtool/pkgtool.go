// Package pkgtool has the tasks that run apk, zypper and pacman.
package pkgtool

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The states of a [Wish].
const (
	Present = "present"
	Absent  = "absent"
	Latest  = "latest"
)

// Wish is what a call asks of apk, zypper or pacman.
type Wish = wish

type wish struct {
	Names   []string
	State   string
	Refresh bool // the lists first
}

func (w wish) String() string {
	return web.Public(strings.Join(append([]string{"packages", w.State}, w.Names...), " "))
}

// Sample simulates a host where there is nothing to do.
func (wish) Sample() (before, after string) { return "", "" }

// finding is a line of a probe's output: a package that has to change, or may have to.
type finding struct {
	name, was, want string // want is empty if only the package manager can tell
	argument        string // for the package manager
}

// oldLists is the state of a finding that only newer lists can decide.
const oldLists = "old-lists"

// report defines the shell function with which a probe prints a [finding].
const report sh.Script = `report() { printf '%s\t%s\t%s\t%s\n' "$1" "$2" "$3" "${4-$1}"; }
`

func parseFindings(got string) (all []finding, err error) {
	for line := range strings.Lines(got) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(f) != 4 {
			return nil, fmt.Errorf("the probe printed %q, want a package and its state", line)
		}
		all = append(all, finding{f[0], f[1], f[2], f[3]})
	}
	return all, nil
}

// plan returns the change that runs a package manager, unless the probe has found nothing. The
// script gets the arguments of the findings.
func plan(got, program string, always bool, script func(arguments []string) sh.Script) (tasks.Change, error) {
	all, err := parseFindings(got)
	if err != nil {
		return tasks.Change{}, err
	}
	var d installer.Difference
	var arguments []string
	for _, f := range all {
		arguments = append(arguments, f.argument)
		if f.want != "" {
			d.Add(f.name, f.was, f.want)
		}
	}
	switch {
	case !d.Empty():
		return d.Change(script(arguments)), nil
	case all != nil || always:
		c, err := installer.Work{Title: program, Do: script(arguments)}.Plan("")
		if all == nil { // it only refreshes the lists
			c.Found = pkglists.Old
		} else if !slices.ContainsFunc(all, func(f finding) bool { return f.was != oldLists }) {
			c.Found = pkglists.Unknown
		}
		return c, err
	}
	return tasks.Change{}, nil
}

// effects returns those of a transaction whose probe has printed got.
func (w wish) effects(got string, repositories ...string) (e effect.Effects) {
	all, _ := parseFindings(got)
	e.Reads = effect.Package.Of(w.Names...)
	for _, f := range all {
		e.Reads = append(e.Reads, effect.Package.Of(f.name)...)
	}
	e.Alters = slices.Clone(e.Reads)
	if w.State == Latest || slices.ContainsFunc(w.Names, func(name string) bool { return !plainName().MatchString(name) }) {
		e.Reads = slices.Concat(e.Reads, effect.Package.All(), effect.PackageLists.All(), effect.Tree.Of(repositories...))
		e.Alters = append(e.Alters, installer.Unnamed()...)
	}
	if all != nil || w.State == Absent { // another transaction may bring a package along as a dependency
		e = effect.With(e, effect.Preempted)
	}
	if w.State == Absent {
		e = effect.With(e, effect.Removes)
	}
	if w.Refresh && all == nil { // a refresh is all that is planned
		e.Alters = nil
	}
	if w.Refresh {
		e.Alters = append(e.Alters, effect.PackageLists.All()...)
	}
	return installer.Conditional(e)
}

var plainName = lazyregexp.New(`^\w[\w+.-]*$`)

// refresh returns the task that updates the lists, whose files match a pattern.
func refresh(title string, do, lists sh.Script) installer.Work {
	return installer.Work{Title: title, Do: do, Alters: effect.PackageLists.All(), Lists: lists}
}
