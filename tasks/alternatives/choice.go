// Package alternatives chooses among programs that share a generic name, such as editor or
// java, with update-alternatives(1).
package alternatives

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Choice registers a program as an alternative for a generic name and, by default, selects
// it. The other alternatives are kept. It is tested with Debian's update-alternatives.
type Choice struct {
	Name string // the generic name, e.g. editor
	Path string // the program, e.g. /usr/bin/vim.basic; it must exist, unless State is Absent

	// Link is the path of the generic name, e.g. /usr/bin/editor. It is required if the
	// host does not know Name yet. Empty keeps the current link.
	Link string

	// Priority ranks the program in automatic mode, where the highest wins. nil keeps the
	// current priority, and is 50 for a new alternative.
	Priority *int

	// Followers are the links that switch together with Link, such as a manual page. Empty
	// keeps the current ones.
	Followers []Follower

	State State
}

// Follower is a link that belongs to a [Choice].
type Follower struct {
	Name string // e.g. editor.1.gz
	Link string // e.g. /usr/share/man/man1/editor.1.gz
	Path string // e.g. /usr/share/man/man1/vim.1.gz
}

// State says what a [Choice] does with its program.
type State string

// The states of a [Choice].
const (
	Selected State = ""        // registered and in use; if another was in use, the mode becomes manual
	Present  State = "present" // registered
	Auto     State = "auto"    // registered, and the name is in automatic mode
	Absent   State = "absent"  // not registered
)

var (
	_ tasks.Task    = Choice{}
	_ tasks.Sampler = Choice{}
)

// String returns "alternative PATH for NAME".
func (a Choice) String() string { return "alternative " + a.Path + " for " + a.Name }

var nameForm = lazyregexp.New(`^[^\s/.-][^\s/]*$`)

// Validate checks the names, the paths and the state.
func (a Choice) Validate() error {
	for _, f := range append([]Follower{{a.Name, cmp.Or(a.Link, "/"), a.Path}}, a.Followers...) {
		if !nameForm().MatchString(f.Name) {
			return fmt.Errorf("alternatives: %q is not a valid name", f.Name)
		}
		for _, p := range []string{f.Link, f.Path} {
			if !path.IsAbs(p) || strings.ContainsAny(p, "\n\x00") {
				return fmt.Errorf("alternatives: %q is not an absolute path", p)
			}
		}
	}
	switch a.State {
	case Selected, Present, Auto, Absent:
		return nil
	}
	return fmt.Errorf("alternatives: unknown state %q", a.State)
}

// Probe prints whether the program "exists" or is "missing", the program in use, and the
// name's record in the database, which is faster to read than to query.
func (a Choice) Probe() sh.Script {
	return "if " + sh.Cmd("test", "-e", a.Path) + "; then echo exists; else echo missing; fi\n" +
		sh.Cmd("readlink", "/etc/alternatives/"+a.Name) + ` || echo
for file in /var/lib/dpkg/alternatives /var/lib/alternatives /var/lib/rpm/alternatives; do
	file=$file/` + sh.Word(a.Name) + `
	if [ -f "$file" ]; then exec cat "$file"; fi
done`
}

// Plan registers the program if needed, and then sets the selection or the mode.
func (a Choice) Plan(got string) (c tasks.Change, err error) {
	if err := a.Validate(); err != nil {
		return c, err
	}
	g, err := parse(got, a.Path)
	if err != nil {
		return c, err
	}
	update := func(args ...string) sh.Script { return sh.Cmd("update-alternatives", args...) + " >&2" }
	if a.State == Absent {
		if g.registered {
			c.Differ("alternative", "present", "absent", update("--remove", a.Name, a.Path))
		}
		return c, nil
	}
	want := a.wanted(g)
	if want.link == "" {
		return c, fmt.Errorf("the host has no alternatives for %s: give the link to create them", a.Name)
	}
	was := "absent"
	if g.registered {
		was = g.entry.String()
	}
	c.Differ("alternative", was, want.String(), update(want.install(a.Name, a.Path)...))
	// In automatic mode, a new priority may select another program.
	if reranked := g.registered && g.priority != want.priority && g.mode == "auto"; a.State == Selected && g.current == a.Path && reranked {
		c.Differ("mode", g.mode, "manual", update("--set", a.Name, a.Path))
	} else if a.State == Selected {
		c.Differ("selected", cmp.Or(g.current, "absent"), a.Path, update("--set", a.Name, a.Path))
	}
	if a.State == Auto {
		c.Differ("mode", cmp.Or(g.mode, "auto"), "auto", update("--auto", a.Name))
	}
	if !g.exists {
		return c, errors.New(a.Path + " does not exist")
	}
	return c, nil
}

// wanted fills in what the task leaves as it is.
func (a Choice) wanted(g group) entry {
	e := entry{link: cmp.Or(a.Link, g.link), priority: 50, followers: maps.Clone(g.followers)}
	if a.Priority != nil {
		e.priority = *a.Priority
	} else if g.registered {
		e.priority = g.priority
	}
	if len(a.Followers) > 0 {
		e.followers = map[string]Follower{}
	}
	for _, f := range a.Followers {
		e.followers[f.Name] = f
	}
	return e
}

// Sample simulates a host that has the program, and another alternative in use.
func (a Choice) Sample() (before, after string) {
	link := cmp.Or(a.Link, "/usr/bin/"+a.Name)
	before = "exists\n/opt/other\nauto\n" + link + "\n\n/opt/other\n1\n\n"
	if a.State == Absent {
		return before, before
	}
	var links, paths string
	for _, f := range a.Followers {
		links, paths = links+f.Name+"\n"+f.Link+"\n", paths+f.Path+"\n"
	}
	return before, "exists\n" + a.Path + "\nauto\n" + link + "\n" + links + "\n" + a.Path + "\n" + strconv.Itoa(a.wanted(group{}).priority) + "\n" + paths + "\n"
}
