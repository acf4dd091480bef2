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
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/hosttask/builtin"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/tasks"
)

// Key is a digest of something that identifies a task. It is stored on hosts, so it must be the same in
// every checkout. It is short, which tells little about its text, and a collision only keeps a path.
type Key uint32

// KeyOf returns the key of some texts.
func KeyOf(parts ...string) Key {
	sum := sha256.Sum256([]byte(stable.Quote(parts)))
	return Key(binary.BigEndian.Uint32(sum[:]))
}

func (k Key) String() string { return strconv.FormatUint(uint64(k), 16) }

// Maker identifies the task that manages something.
type Maker struct {
	Task Key // as it is written

	// Within has, for a task of a playbook, [Interpreted], the key of its play, that of the one call, and
	// perhaps [Included].
	Within []Key

	Role Key // see [RoleKey]; 0 outside roles

	// Like has the keys that the task may still have after an edit, such as that of its name. They only
	// count once no task is written like it.
	Like []Key

	// Varies means that the task may name something else in each run, so all that it has made is in doubt.
	Varies bool
}

// Interpreted is among the [Maker.Within] of each task of a playbook or an Ansible role.
const Interpreted Key = 1

// Included is among those of each task that a dynamic include has brought.
const Included Key = 2

func (m Maker) isInterpreted() bool { return len(m.Within) >= 3 && m.Within[0] == Interpreted }

// play returns the key of an interpreted task's play.
func (m Maker) play() Key { return m.Within[1] }

// call returns the key of the task with its arguments. A recipe has a task for each call.
func (m Maker) call() Key {
	if m.isInterpreted() {
		return m.Within[2]
	}
	return m.Task
}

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

	// LacksStages means that a recipe has stopped at a value that is not known, so its later stages are missing.
	LacksStages bool

	// LacksConditionalWork means that the host has not seen some work that depends on a result, such as that of
	// a function of After. Such work makes claims with [Maker.Varies].
	LacksConditionalWork bool

	// LacksVariables means that a task has not defined the variables that it may define in another run. Any
	// loop may then be too short, so a task that has run keeps all that it has ever made.
	LacksVariables bool

	// Function names one that chooses tasks during the run, on any host; it may be empty. For another result, it
	// may manage any path.
	Function string

	// Variant stands for the inputs that differ between runs of the same code, such as extra variables. A
	// claim is only released by a variant that has once described it.
	Variant Key

	// Place is [hostrecord.Options.Place]. A claim is only released by the last place that has described it.
	Place string

	// Sources are those of the run, as in [hostrecord.Run].
	Sources []string

	owner      string // see [Description.ownerOn]
	host       string // in the inventory
	repository repository

	managed map[string]map[effect.Resource]*use // by the inventory name of the machine
	needed  map[effect.Resource]bool            // on any of those machines

	undeclared string // the name of a task that may manage any path; may be empty

	ran      map[Key]bool
	named    map[Key]bool // see [Description.Named]
	doubts   map[Key]bool
	patterns map[string]bool
	awaited  map[any][]Key
}

func (d *Description) placeKey() Key { return KeyOf(d.Place) }

// use is how a run manages one resource.
type use struct {
	makers  []Maker
	changed bool
	planned bool // it differs from what a task describes
	isOwn   bool // a task manages the path itself, and not as a part of an account, a package or a unit
}

// Work is one step of a task.
type Work struct {
	Task    fmt.Stringer
	Got     string // the output of its probe; may be empty
	Machine string // the inventory name of the host that it runs on
	Changed bool
	Differs bool // its change was only planned, or it has failed
	Skipped bool

	// Unverified means that what it declares is not a state that the next run would describe again.
	Unverified bool
}

// commandReads returns the files that a playbook's command reads, which its own effects leave out.
func commandReads(task fmt.Stringer) []effect.Resource {
	switch t := task.(type) {
	case interface{ Footprint() effect.Effects }:
		return t.Footprint().Reads
	case interface{ Inner() tasks.Task }:
		return commandReads(t.Inner())
	}
	return nil
}

// Add notes what a step declares.
func (d *Description) Add(w Work, by Maker) {
	e, ok := effectsOf(w)
	if !ok {
		d.Incomplete = true
		return
	}
	for _, r := range slices.Concat(e.Reads, commandReads(w.Task)) {
		d.Need(r)
	}
	if slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind == effect.Undeclared }) {
		d.addUndeclared(w.Task)
	}
	by.Varies = by.Varies || w.Unverified
	isAboutFiles := !slices.ContainsFunc(e.Alters, func(r effect.Resource) bool {
		return slices.Contains([]effect.Kind{effect.User, effect.Group, effect.Package, effect.PackageLists, effect.Unit}, r.Kind)
	})
	for _, r := range e.Alters {
		if isCommand(e) {
			d.Need(r)
			continue
		}
		u := d.manage(w.Machine, r, by)
		u.changed = u.changed || w.Changed
		u.planned = u.planned || w.Differs
		u.isOwn = u.isOwn || isAboutFiles && !w.Skipped
	}
}

func isCommand(e effect.Effects) bool {
	return slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind == effect.Anything })
}

// LeaveOut keeps what a task declares that is not part of the run. It makes no claims, since the task may never
// have run.
func (d *Description) LeaveOut(task fmt.Stringer) {
	defer func() {
		if recover() != nil { // nothing has called the task's methods before
			d.Incomplete = true
		}
	}()
	e, ok := effectsOf(Work{Task: task})
	if !ok {
		d.Incomplete = true
		return
	}
	for _, r := range slices.Concat(e.Reads, e.Alters) {
		d.Need(r)
	}
	for _, r := range e.Alters {
		switch {
		case r.Kind == effect.Undeclared:
			d.addUndeclared(task)
		case r.Kind == effect.Tree && path.IsAbs(r.Name) && !isCommand(e):
			d.MayManage(r.Name)
		}
	}
}

// addUndeclared notes a task that does not say what it manages. A user's task may manage any path, so it casts
// doubt on all of them. The paths that its probe names count as needed.
func (d *Description) addUndeclared(task fmt.Stringer) {
	t, ok := task.(tasks.Task)
	if !ok || builtin.Is(t) {
		return
	}
	d.undeclared = max(d.undeclared, t.String())
	e := footprint.In("", string(t.Probe()))
	for _, r := range slices.Concat(e.Reads, e.Alters) {
		if path.IsAbs(r.Name) {
			d.Need(r)
		}
	}
}

// effectsOf reports false for a task that panics.
func effectsOf(w Work) (e effect.Effects, ok bool) {
	defer func() { ok = recover() == nil }()
	e, _ = effect.Of(w.Task, w.Got)
	if effect.Has(e, effect.Disposable) {
		e.Alters = e.Alters[:1]
	}
	return e, true
}

// Manage notes that a task manages a resource, and whether it has just changed it.
func (d *Description) Manage(machine string, r effect.Resource, by Maker, changed bool) {
	u := d.manage(machine, r, by)
	u.changed = u.changed || changed
}

func (d *Description) manage(machine string, r effect.Resource, by Maker) *use {
	r, ok := normalized(r)
	if !ok {
		return &use{}
	}
	if d.managed[machine] == nil {
		d.managed[machine] = map[effect.Resource]*use{}
	}
	u := d.managed[machine][r]
	if u == nil {
		u = &use{}
		d.managed[machine][r] = u
	}
	if !slices.ContainsFunc(u.makers, by.equal) {
		u.makers = append(u.makers, by)
	}
	return u
}

func (m Maker) equal(other Maker) bool {
	return m.Task == other.Task && m.Varies == other.Varies && slices.Equal(m.Within, other.Within) && slices.Equal(m.Like, other.Like)
}

// Need keeps a resource that a task names without managing it. Of a tree, it keeps only the top: a task
// that lists a directory does not need all that is in it. A user is still named if it only owns a file.
func (d *Description) Need(r effect.Resource) {
	if r.Kind == effect.Tree || r.Kind == effect.Mentioned {
		r.Kind = effect.Path
	}
	r, ok := normalized(r)
	if ok && r.Kind != effect.User {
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

// Named notes whether it is known what a call of a task works on, even if it is skipped. If that holds for
// all calls, whatever else the task has once made is worth a warning.
func (d *Description) Named(task Key, known bool) {
	earlier, isNoted := d.named[task]
	d.named[task] = known && (earlier || !isNoted)
}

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
