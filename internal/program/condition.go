package program

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

const conditionPrefix = "condition of "

// condition is the action of the marker of a task that runs if another one has changed.
type condition struct {
	noAction
	member    *stepid.Member `definition:"-" digest:"-"` // may be nil
	inherited string         `definition:"-" digest:"-"` // see [Inherited]; separated by spaces
}

// ConditionMarker returns the marker of a task that runs if another one has changed.
func ConditionMarker(task string) Marker {
	return Marker{Name: conditionPrefix + task, Action: condition{}}
}

// MarkerOfMember is like [ConditionMarker], for a marker that can [Inherit] others.
func MarkerOfMember(m *stepid.Member) Marker {
	return WithNotes(Marker{Name: conditionPrefix + m.Name(), Action: condition{member: m}}, m.Notes())
}

// IsCondition reports whether m is from [ConditionMarker].
func (m Marker) IsCondition() bool {
	_, is := m.Action.(condition)
	return is
}

// Inherit reports whether an earlier run has left a record for the marker's task under another name. If so,
// it returns a marker that also probes and removes that record.
func Inherit(m Marker, r Record) (Marker, bool) {
	c, _ := m.Action.(condition)
	name, isCondition := strings.CutPrefix(r.Name, conditionPrefix)
	if c.member == nil || !isCondition || r.Name == m.Name || !c.member.Inherits(name, r.Origin.Task, r.Notes) {
		return m, false
	}
	c.inherited += " " + r.Marker().File()
	m.Action = c
	return m, true
}

// MemberOf returns the task of a marker from [MarkerOfMember], or else nil.
func MemberOf(m Marker) *stepid.Member {
	c, _ := m.Action.(condition)
	return c.member
}

// IsOfNamesake reports whether a record has the name of a condition, apart from a key, but is that of a step which the
// condition's stage does not have.
func IsOfNamesake(m Marker, r Record) bool {
	member := MemberOf(m)
	own, _ := stepid.CutKey(m.Name)
	other, _ := stepid.CutKey(r.Name)
	return member != nil && own == other && !member.HasSibling(strings.TrimPrefix(r.Name, conditionPrefix)) && member.Disowns(r.Notes)
}

// Avoid reports whether the record in the marker's file is that of another step. If so, it returns the marker
// under another name, so that the record stays pending.
func Avoid(m Marker, r Record) (Marker, bool) {
	if r.Name != m.Name || !IsOfNamesake(m, r) {
		return m, false
	}
	m.Name = conditionPrefix + MemberOf(m).KeyedName()
	return m, true
}

// Inherited returns the files of the records that the marker has got from [Inherit].
func Inherited(m Marker) []string {
	c, _ := m.Action.(condition)
	return strings.Fields(c.inherited)
}

// NumberedNames returns the names that earlier releases gave a condition and its namesakes.
func NumberedNames(m Marker) (names []string) {
	if c, _ := m.Action.(condition); c.member != nil {
		for _, name := range c.member.Numbered() {
			names = append(names, conditionPrefix+name)
		}
	}
	return names
}
