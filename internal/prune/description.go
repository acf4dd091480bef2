package prune

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// Key is a digest of something that identifies a task. It is stored on hosts, so it must be the same in
// every checkout. It is short, which tells little about its text, and a collision only keeps a path.
type Key uint32

// KeyOf returns the key of some texts.
func KeyOf(parts ...string) Key {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return Key(binary.BigEndian.Uint32(sum[:]))
}

func (k Key) String() string { return strconv.FormatUint(uint64(k), 16) }

// Maker identifies the task that manages something.
type Maker struct {
	Task Key // as it is written

	// Within has the keys of the one call, and of what the task is a part of, such as its play.
	Within []Key

	// Like has the keys that the task may still have after an edit, such as that of its name. They only
	// count once no task is written like it.
	Like []Key

	// Varies means that the task may name something else in each run, so nothing of it is ever a leftover.
	Varies bool
}

// Interpreted is among the [Maker.Within] of each task of a playbook or an Ansible role.
const Interpreted Key = 1

// Describer is a driver of a flow that may want a description.
type Describer interface {
	// Description returns nil if none is wanted. Conditional means that the next run may not reach the flow.
	Description() (d *Description, conditional bool)
}

// Description is what the tasks of one host describe in one run, including those that they delegate. It
// is not safe for concurrent use.
type Description struct {
	// Incomplete means that the host has left out work about which nothing is known.
	Incomplete bool

	// LacksVariables means that a task has not defined the variables that it may define in another run. Any
	// loop may then be too short, so a task that has run keeps all that it has ever made.
	LacksVariables bool

	// Variant stands for the inputs that differ between runs of the same code, such as extra variables. A
	// claim is only released by a variant that has once described it.
	Variant Key

	owner   string                              // starts the names of its files of claims
	managed map[string]map[effect.Resource]*use // by the inventory name of the machine
	needed  map[effect.Resource]bool            // on any of those machines

	ran      map[Key]bool
	doubts   map[Key]bool
	patterns map[string]bool
	awaited  map[any][]Key
}

// use is how a run manages one resource.
type use struct {
	makers  []Maker
	changed bool
}

// Work is one step of a task.
type Work struct {
	Task    fmt.Stringer
	Got     string // the output of its probe; may be empty
	Machine string // the inventory name of the host that it runs on
	Changed bool

	// Unverified means that what it declares is not a state that the next run would describe again.
	Unverified bool
}

// Add notes what a step declares.
func (d *Description) Add(w Work, by Maker) {
	e, ok := effectsOf(w)
	if !ok {
		d.Incomplete = true
		return
	}
	for _, r := range e.Reads {
		d.Need(r)
	}
	isCommand := slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind == effect.Anything })
	by.Varies = by.Varies || w.Unverified
	for _, r := range e.Alters {
		if isCommand {
			d.Need(r)
		} else {
			d.Manage(w.Machine, r, by, w.Changed)
		}
	}
}

// effectsOf reports false for a task that panics.
func effectsOf(w Work) (e effect.Effects, ok bool) {
	defer func() { ok = recover() == nil }()
	e, _ = effect.Of(w.Task, w.Got)
	return e, true
}

// Manage notes that a task manages a resource, and whether it has just changed it.
func (d *Description) Manage(machine string, r effect.Resource, by Maker, changed bool) {
	r, ok := normalized(r)
	if !ok {
		return
	}
	if d.managed[machine] == nil {
		d.managed[machine] = map[effect.Resource]*use{}
	}
	u := d.managed[machine][r]
	if u == nil {
		u = &use{}
		d.managed[machine][r] = u
	}
	u.changed = u.changed || changed
	if !slices.ContainsFunc(u.makers, by.equal) {
		u.makers = append(u.makers, by)
	}
}

func (m Maker) equal(other Maker) bool {
	return m.Task == other.Task && m.Varies == other.Varies && slices.Equal(m.Within, other.Within) && slices.Equal(m.Like, other.Like)
}

// Need keeps a resource that a task names without managing it. Of a tree, it keeps only the top: a task
// that lists a directory does not need all that is in it.
func (d *Description) Need(r effect.Resource) {
	if r.Kind == effect.Tree || r.Kind == effect.Mentioned {
		r.Kind = effect.Path
	}
	r, ok := normalized(r)
	if ok {
		d.needed[r] = true
	}
}

// normalized returns a resource as claims have it, or false for one that they cannot have.
func normalized(r effect.Resource) (effect.Resource, bool) {
	if r.Name == "" || r.Name == effect.Unnamed || strings.ContainsAny(r.Name, effect.Wildcard+"\x00") {
		return r, false
	}
	switch r.Kind {
	case effect.Path, effect.Tree:
		if !strings.Contains(r.Name, "..") { // after a link, only the host can resolve that
			r.Name = path.Clean(r.Name)
		}
		return r, path.IsAbs(r.Name)
	case effect.Unit:
		r.Name = strings.TrimSuffix(r.Name, ".service")
		return r, true
	}
	return r, r.Kind == effect.User || r.Kind == effect.Group || r.Kind == effect.Package
}

func isPath(r effect.Resource) bool { return r.Kind == effect.Path || r.Kind == effect.Tree }

// Ran notes that the host has reached a task, even if its loop has no items.
func (d *Description) Ran(task Key) { d.ran[task] = true }

// Doubt keeps all that was made with one of the keys.
func (d *Description) Doubt(keys ...Key) {
	for _, k := range keys {
		d.doubts[k] = true
	}
}

// MayManage notes the path of a task that was left out. It keeps what is at or below that path, if the task
// that has made it is gone, since that may have been rewritten. [effect.Wildcard] stands for any text.
func (d *Description) MayManage(pattern string) {
	if !strings.Contains(pattern, effect.Wildcard) {
		pattern = path.Clean(pattern)
	}
	d.patterns[pattern] = true
}

// Await is like Doubt until [Description.Finish] is called with the same part of the run, which must be
// comparable. It has no effect after that.
func (d *Description) Await(part any, keys ...Key) {
	if _, known := d.awaited[part]; !known {
		d.awaited[part] = keys
	}
}

// Finish says that the host has gone through a part of the run.
func (d *Description) Finish(part any) { d.awaited[part] = nil }

// inDoubt reports whether the task of a claim may have been left out.
func (d *Description) inDoubt(c claim) bool {
	doubted := func(k Key) bool { return d.doubts[k] }
	switch {
	case d.Incomplete || doubted(c.Task) || slices.ContainsFunc(c.Within, doubted):
		return true
	case d.ran[c.Task]:
		return d.LacksVariables
	case slices.ContainsFunc(c.Like, doubted):
		return true
	}
	for pattern := range d.patterns {
		if pattern == effect.Wildcard || isPath(c.Resource) && covers(pattern, c.Name) {
			return true
		}
	}
	return false
}

// releases reports whether a claim has lapsed, provided that nothing describes its resource.
func (d *Description) releases(c claim) bool {
	return !c.Varies && slices.Contains(c.variants, d.Variant) && !d.inDoubt(c)
}

// covers reports whether a pattern matches a path, or a directory above it.
func covers(pattern, name string) bool {
	parts := strings.Split(strings.TrimSuffix(pattern, "/")+"/", effect.Wildcard)
	rest, found := strings.CutPrefix(name+"/", parts[0])
	for _, part := range parts[1:] {
		if found {
			_, rest, found = strings.Cut(rest, part)
		}
	}
	return found
}
