package hostrecord

import (
	"path"
	"slices"
	"strings"
)

// logReader builds a [Log] from its lines.
type logReader struct {
	*Log
	changes map[string]int      // the index of each change, by its ID
	digests map[int]string      // that changes were to write, by their index
	latest  map[string]position // the last entry of each path
	trees   map[string]int      // the last change that has recorded a whole tree, by the top of that
}

// position is that of an entry in a log.
type position struct{ change, entry int }

// read fills in the log, and returns the number of damaged lines.
func (l *Log) read(text string) (damaged int) {
	l.size = len(text)
	l.sightings = map[string]State{}
	r := logReader{Log: l, changes: map[string]int{}, digests: map[int]string{}, latest: map[string]position{}, trees: map[string]int{}}
	damaged = eachLine(text, r.line)
	for i := range l.Changes {
		c := &l.Changes[i]
		c.Entries = slices.DeleteFunc(c.Entries, Entry.unchanged)
	}
	l.Changes = slices.DeleteFunc(l.Changes, Change.isEmpty)
	return damaged
}

func (c Change) isEmpty() bool {
	return len(c.Entries)+len(c.Units)+len(c.Repeats) == 0 && c.Irreversible == ""
}

// unchanged reports whether the path is known to have stayed as it was, with all below it that has no entry.
func (e Entry) unchanged() bool {
	lostTree := e.Lost != "" && e.Before.Type != File
	return e.Before.Same(e.After) && !lostTree
}

func (r *logReader) line(kind string, f *fields) {
	switch kind {
	case "run":
		run := f.run()
		f.require(run.ID == r.ID)
		if !f.damaged && r.Time.IsZero() {
			r.Run = run
		}
	case "login":
		login := Login{User: f.text(), Port: int(f.number(10))}
		for len(f.rest) > 0 {
			login.KeyFiles = append(login.KeyFiles, f.text())
		}
		if !f.damaged {
			r.Logins = append(r.Logins, login)
		}
	case "secret":
		r.secrets = append(r.secrets, f.text())
	case "change":
		r.change(f)
	case "after":
		state, name := f.state(), f.path()
		if !f.damaged {
			r.after(name, state)
		}
	case "unit", "repeat", "before", "tree", "lost", "done":
		i, known := r.changes[f.raw()]
		f.require(known)
		if known {
			r.detail(kind, i, f)
		}
	}
}

func (r *logReader) change(f *fields) {
	c := Change{ID: f.raw(), Time: f.time(), Host: f.text(), Task: f.text(), Place: f.text()}
	flags := f.text()
	c.Handler = strings.Contains(flags, "h")
	c.Sensitive = strings.Contains(flags, "s")
	c.Irreversible = f.text()
	c.Account = f.text()
	digest := f.text()
	if !f.damaged {
		r.changes[c.ID] = len(r.Changes)
		r.digests[len(r.Changes)] = digest
		r.Changes = append(r.Changes, c)
	}
}

// detail reads a line that belongs to the change at an index.
func (r *logReader) detail(kind string, i int, f *fields) {
	c := &r.Changes[i]
	switch kind {
	case "unit":
		u := UnitChange{Unit: f.unit(), Before: f.unitState(), After: f.unitState()}
		if !f.damaged {
			c.Units = append(c.Units, u)
		}
	case "repeat":
		repeat := Repeat{Unit: f.unit(), Verb: Verb(f.text())}
		if !f.damaged {
			c.Repeats = append(c.Repeats, repeat)
		}
	case "before":
		r.before(i, f)
	case "tree":
		if e := r.entryOf(i, f); e != nil {
			r.trees[e.Path] = i
		}
	case "lost":
		why := f.text()
		if e := r.entryOf(i, f); e != nil {
			e.Lost = why
			delete(r.trees, e.Path)
		}
	case "done":
		c.Outcome = Failed
		if f.raw() == "0" {
			c.Outcome = Succeeded
		}
	}
}

func (r *logReader) at(p position) *Entry { return &r.Changes[p.change].Entries[p.entry] }

// entryOf returns the entry that a change has for the path in the next field, or nil.
func (r *logReader) entryOf(change int, f *fields) *Entry {
	name := f.path()
	entries := r.Changes[change].Entries
	i := slices.IndexFunc(entries, func(e Entry) bool { return e.Path == name })
	f.require(i >= 0)
	if f.damaged {
		return nil
	}
	return &entries[i]
}

func (r *logReader) before(change int, f *fields) {
	e := Entry{Before: f.state(), Copy: f.text(), Path: f.path(), Name: f.text()}
	f.require(e.Copy == "" || strings.HasPrefix(e.Copy, "kept/") && isCleanPath("/"+e.Copy))
	previous, repeated := r.latest[e.Path]
	if f.damaged || repeated && previous.change == change {
		return
	}
	switch {
	case e.Before.Type != File:
		e.Copy = ""
	case e.Copy == "":
		e.Lost = "no copy was kept"
	case r.Dropped:
		e.Copy = ""
		e.Lost = "its copy has been dropped"
	default:
		e.Copy = r.Dir + "/" + e.Copy
		r.copied += e.Before.Size
	}
	if repeated && e.Before.Known() {
		r.at(previous).After = e.Before
	}
	r.add(change, e)
}

func (r *logReader) add(change int, e Entry) {
	c := &r.Changes[change]
	mayBeWritten := e.Before.Type == Absent || e.Before.Type == File
	if digest := r.digests[change]; isDigest(digest) && mayBeWritten { // the file of a write comes after its parents
		for i := range c.Entries {
			c.Entries[i].Planned = ""
		}
		e.Planned = digest
	}
	r.latest[e.Path] = position{change, len(c.Entries)}
	c.Entries = append(c.Entries, e)
	delete(r.sightings, e.Path)
}

func (r *logReader) after(name string, state State) {
	if p, known := r.latest[name]; known {
		e := r.at(p)
		if state.Digest == "" && state.Same(e.After) { // the host hashes only so much
			state.Digest = e.After.Digest
		}
		e.After = state
		return
	}
	for dir := name; dir != "/"; {
		dir = path.Dir(dir)
		if change, listed := r.trees[dir]; listed {
			r.add(change, Entry{Path: name, Before: State{Type: Absent}, After: state})
			return
		}
	}
	r.sightings[name] = state
}
