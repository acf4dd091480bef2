package hostrecord

import (
	"cmp"
	"strconv"
	"strings"
	"time"
)

const (
	nothing    = "-"
	terminator = "\t."
)

// line returns one line of a log or an index.
func line(fields ...string) string {
	var b strings.Builder
	for i, field := range fields {
		if i > 0 {
			b.WriteByte('\t')
		}
		b.WriteString(escape(cmp.Or(field, nothing)))
	}
	return b.String() + terminator + "\n"
}

func escape(text string) string {
	if !strings.ContainsAny(text, "\\\t\n\x00") {
		return text
	}
	return strings.NewReplacer(`\`, `\\`, "\t", `\t`, "\n", `\n`, "\x00", "").Replace(text)
}

// Unescape returns the text of a field.
func Unescape(field string) string {
	if !strings.Contains(field, `\`) {
		return field
	}
	return strings.NewReplacer(`\\`, `\`, `\t`, "\t", `\n`, "\n").Replace(field)
}

func seconds(t time.Time) string { return strconv.FormatInt(t.Unix(), 10) }

// Line returns the head of the run's log.
func (r Run) Line() string {
	return line(append([]string{"run", r.ID, seconds(r.Time), r.Project, r.Person, r.Commit, r.Undoes}, r.Sources...)...)
}

// Line returns the line of a log for the login.
func (l Login) Line() string {
	return line(append([]string{"login", l.User, strconv.Itoa(l.Port)}, l.KeyFiles...)...)
}

// Lines returns what a log has of the change before the host has read its paths. Planned is as in [Intent].
func (c Change) Lines(planned string) string {
	flags := c.Scope.Letter() + flag(c.Handler, "h") + flag(c.Sensitive, "s") + flag(c.Final, "f") + flag(c.ResultUsed, "u") + flag(c.WasRead, "q")
	text := secretLines(c.Secrets) + line("change", c.ID, seconds(c.Time), c.Host, c.Task, c.Place, flags, c.Irreversible, c.Account, planned, c.First)
	for _, m := range c.Notifies {
		text += line("notify", c.ID, m.File, m.Notes)
	}
	for _, file := range c.Handles {
		text += line("handles", c.ID, file)
	}
	for _, place := range c.Causes {
		text += line("cause", c.ID, place)
	}
	for _, u := range c.Units {
		text += u.Line(c.ID)
	}
	for _, r := range c.Repeats {
		text += line("repeat", c.ID, r.Manager, r.Name, string(r.Verb))
	}
	for _, e := range c.Entries {
		text += line(append(append([]string{"before", c.ID}, e.Before.fields()...), "", e.Path, e.Name)...)
	}
	return text
}

// Line returns the line of a log for the unit of a change.
func (u UnitChange) Line(change string) string {
	return line("unit", change, u.Manager, u.Name, u.Before.Boot, u.Before.Active, u.Before.Mask, u.After.Boot, u.After.Active, u.After.Mask)
}

func flag(set bool, letter string) string {
	if set {
		return letter
	}
	return ""
}

func (s State) fields() []string {
	if !s.Exists() {
		return []string{string(s.Type), "", "", "", "", "", ""}
	}
	return []string{
		string(s.Type), strconv.FormatUint(uint64(s.Mode), 8), strconv.Itoa(s.UID), strconv.Itoa(s.GID),
		strconv.FormatInt(s.Size, 10), strconv.FormatInt(s.Modified, 10), s.Digest + s.Target,
	}
}

// fields reads the fields of one line in order. After an invalid or missing one, it is damaged.
type fields struct {
	rest    []string
	damaged bool
}

// split returns false for a line that is empty or cut short.
func split(text string) (f *fields, complete bool) {
	text, complete = strings.CutSuffix(strings.TrimSuffix(text, "\n"), terminator)
	return &fields{rest: strings.Split(text, "\t")}, complete
}

func (f *fields) require(valid bool) { f.damaged = f.damaged || !valid }

func (f *fields) raw() string {
	if len(f.rest) == 0 {
		f.damaged = true
		return nothing
	}
	field := f.rest[0]
	f.rest = f.rest[1:]
	return Unescape(field)
}

func (f *fields) text() string {
	field := f.raw()
	if field == nothing {
		return ""
	}
	return field
}

func (f *fields) number(base int) int64 {
	n, err := strconv.ParseInt(f.raw(), base, 64)
	f.require(err == nil)
	return n
}

func (f *fields) time() time.Time { return time.Unix(f.number(10), 0).UTC() }

func (f *fields) path() string {
	name := f.raw()
	f.require(isCleanPath(name))
	return name
}

func (f *fields) run() Run {
	r := Run{ID: f.text(), Time: f.time(), Project: f.text(), Person: f.text(), Commit: f.text(), Undoes: f.text()}
	for len(f.rest) > 0 {
		r.Sources = append(r.Sources, f.text())
	}
	return r
}

func (f *fields) unit() Unit { return Unit{Manager: f.text(), Name: f.text()} }

func (f *fields) unitState() UnitState {
	return UnitState{Boot: f.text(), Active: f.text(), Mask: f.text()}
}

func (f *fields) state() State {
	s := State{Type: Type(f.text())}
	if !s.Exists() {
		for range len(s.fields()) - 1 {
			f.raw()
		}
		return s
	}
	s.Mode = uint32(f.number(8)) & 0o7777
	s.UID = int(f.number(10))
	s.GID = int(f.number(10))
	s.Size = f.number(10)
	s.Modified = f.number(10)
	switch s.Type {
	case File:
		s.Digest = f.text()
		f.require(s.Digest == "" || isDigest(s.Digest))
	case Link:
		s.Target = f.raw()
	case Directory, Special:
		f.raw()
	default:
		f.damaged = true
	}
	return s
}

func isDigest(text string) bool {
	return len(text) == 64 && strings.Trim(text, "0123456789abcdef") == ""
}
