package report

import "strings"

// Title returns the name of the event's task as it is shown to people, such as
// "handler restart corosync" or "rolling update proxy". An unnamed task has its place. The wording may
// change; programs should use Task, which saved plans depend on.
func (e Event) Title() string {
	if e.Unnamed && e.Place != "" {
		return e.Task + " (" + e.Place + ")"
	}
	if name, ok := strings.CutPrefix(e.Task, "turn at "); ok && e.couldBe(TypeRollingUpdate) {
		return "rolling update " + name
	}
	if name, ok := strings.CutPrefix(e.Task, "handler "); ok && e.couldBe(TypeHandler) {
		name, _, _ = strings.Cut(name, " (flushed early")
		return "handler " + name
	}
	return titleOf(e.Task)
}

// couldBe reports whether the event has the type or none, in which case only its name can tell.
func (e Event) couldBe(t Type) bool { return e.Type == t || e.Type == "" }

// Marker describes a step that only clears hrun's own record of a pending handler or
// an unfinished rolling update: once as planned, and once as done. Both are empty
// for any other step.
func (s Step) Marker() (planned, done string) {
	switch (Step{Field: s.Field, Was: s.Was, Want: s.Want}) {
	case Step{Field: "debt", Was: "owed", Want: "none"}:
		return "would run", "ran"
	case Step{Field: "debt", Was: "paid since by itself", Want: "none"}:
		return "no longer needed", "no longer needed"
	case Step{Field: "state", Was: "begun", Want: "ended"}:
		return "would finish", "finished"
	}
	return "", ""
}
