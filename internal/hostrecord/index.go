package hostrecord

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// summary is the latest entry of each path and unit, as of some run.
type summary struct {
	number       int // of that run
	paths, units map[string]Latest
	secrets      []string
}

// with returns the summary after some more runs.
func (s summary) with(logs []Log) summary {
	next := summary{number: s.number, paths: map[string]Latest{}, units: map[string]Latest{}}
	maps.Copy(next.paths, s.paths)
	maps.Copy(next.units, s.units)
	next.secrets = slices.Clone(s.secrets)
	for _, l := range logs {
		next.add(l)
		next.secrets = append(next.secrets, l.secrets...)
	}
	slices.Sort(next.secrets)
	next.secrets = slices.Compact(next.secrets)
	return next
}

func (s *summary) add(l Log) {
	s.number = l.number
	attribute := func(latest Latest, c Change) Latest {
		latest.Run = l.Run
		latest.Time = c.Time
		latest.Task = c.Task
		latest.Place = c.Place
		return latest
	}
	for _, c := range l.Changes {
		for _, e := range c.Entries {
			s.paths[e.Path] = attribute(s.paths[e.Path].after(e, l.Undoes != ""), c)
			for _, below := range s.removedWith(e) {
				below.Left = e.After
				s.paths[below.Path] = attribute(below, c)
			}
		}
		for _, u := range c.Units {
			latest := attribute(s.units[u.Name], c)
			latest.Unit = latest.Unit.after(u.After, c.Outcome)
			s.units[u.Name] = latest
		}
	}
	for name, state := range l.sightings {
		if latest, known := s.paths[name]; known {
			latest.Edited = latest.Edited || !state.Same(latest.Left)
			latest.Left = state
			s.paths[name] = latest
		}
	}
}

// removedWith returns the paths that have gone with a directory whose entries the log lacks.
func (s *summary) removedWith(dir Entry) (below []Latest) {
	if dir.Lost == "" || dir.Before.Type != Directory || dir.After.Type != Absent {
		return nil
	}
	for name, l := range s.paths {
		if Below(name, dir.Path) && l.Left.Type != Absent {
			below = append(below, l)
		}
	}
	return below
}

// after returns what is known of a path after one more entry. What an undo puts back is as old as it was.
func (l Latest) after(e Entry, undoing bool) Latest {
	removedByHrun := l.Left.Type == Absent
	switch {
	case e.Before.Type == Absent && (undoing || removedByHrun):
	case e.Before.Type == Absent:
		l.Created = true
		l.Edited = false
	case e.Before.Exists() && removedByHrun:
		l.Created = false
	case e.Before.Exists() && l.Left.Known() && !e.Before.Same(l.Left):
		l.Edited = true
	}
	l.Path = e.Path
	l.Name = cmp.Or(e.Name, l.Name)
	l.Left = e.After
	return l
}

func (s UnitState) after(planned UnitState, outcome Outcome) UnitState {
	if outcome != Succeeded {
		return UnitState{}
	}
	return UnitState{Boot: cmp.Or(planned.Boot, s.Boot), Active: cmp.Or(planned.Active, s.Active), Mask: cmp.Or(planned.Mask, s.Mask)}
}

// text returns the content of an index. It leaves out the paths that hrun has removed.
func (s summary) text() string {
	var b strings.Builder
	var lastRun string
	introduce := func(l Latest) {
		if run := l.Run.Line(); run != lastRun {
			b.WriteString(run)
			lastRun = run
		}
	}
	byRun := func(a, b Latest) int { return cmp.Or(cmp.Compare(a.Run.ID, b.Run.ID), cmp.Compare(a.Path, b.Path)) }
	for _, l := range slices.SortedFunc(maps.Values(s.paths), byRun) {
		if l.Left.Type != Absent {
			introduce(l)
			head := []string{"path", seconds(l.Time), l.Task, l.Place, flag(l.Created, "c") + flag(l.Edited, "e")}
			b.WriteString(line(slices.Concat(head, l.Left.fields(), []string{l.Path, l.Name})...))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.units)) {
		l := s.units[name]
		introduce(l)
		b.WriteString(line("latest-unit", seconds(l.Time), l.Task, l.Place, name, l.Unit.Boot, l.Unit.Active, l.Unit.Mask))
	}
	isGone := func(secret string) bool {
		return !strings.Contains(b.String(), strings.TrimSuffix(line(secret), "\t.\n"))
	}
	return b.String() + secretLines(slices.DeleteFunc(slices.Clone(s.secrets), isGone))
}

// read fills in the summary from an index, and returns the number of damaged lines.
func (s *summary) read(text string) (damaged int) {
	s.paths = map[string]Latest{}
	s.units = map[string]Latest{}
	var run Run
	start := func(f *fields) Latest {
		return Latest{Run: run, Time: f.time(), Task: f.text(), Place: f.text()}
	}
	return eachLine(text, func(kind string, f *fields) {
		switch kind {
		case "run":
			run = f.run()
		case "secret":
			s.secrets = append(s.secrets, f.text())
		case "path":
			l := start(f)
			flags := f.text()
			l.Created = strings.Contains(flags, "c")
			l.Edited = strings.Contains(flags, "e")
			l.Left = f.state()
			l.Path = f.path()
			l.Name = f.text()
			if !f.damaged {
				s.paths[l.Path] = l
			}
		case "latest-unit":
			l := start(f)
			name := f.text()
			l.Unit = f.unitState()
			if !f.damaged {
				s.units[name] = l
			}
		}
	})
}
