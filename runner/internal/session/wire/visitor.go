package wire

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// The file of a lock has a line for each shell of the last run that took it. So it shows whether another run has
// had the lock between two points in time, at no cost in round trips.

// Visitor is the last shell of another run in the file of a lock. The zero value is none.
type Visitor struct {
	Scope  string // of the lock; empty for that of the machine
	Shell  string // its run and its process
	Active bool   // a shell in the file was still running
}

// Visitors returns those that the shell has found since the last call: the ones whose lines it has replaced in
// taking its locks, or with [Options.Look] the one that it has seen at its start.
func (s *Session) Visitors() []Visitor {
	found := s.visitors
	s.visitors = nil
	return found
}

func (s *Session) addVisitor(v Visitor) {
	v.Shell = strings.TrimSpace(v.Shell)
	if v.Shell != "" {
		s.visitors = append(s.visitors, v)
	}
}

// findVisitor defines _visited, which sets _visitor from the file of a lock. It skips the runs in _within, and
// stops at the first line of the one in _run, since a machine may have hundreds of names. A second argument
// is a command to run for each line.
const findVisitor = `_visited() {
  _visitor=
  while IFS=$_tab read -r _o _g _r _p _i; do
    [ "$_r" != "$_run" ] || break
    case $_within in *"$_tab${_r:-none}$_tab"*) continue ;; esac
    _visitor="${_r:-$_o} $_i"
    ${2-}
  done <"$1"
}
`

// look prints the visitor without taking the lock, and then whether it is active. A shell that has yielded the
// lock may take it again, so any running process counts. That of a run which has just ended gets time to exit.
const look = findVisitor + `_running() { [ -n "$_active" ] || ! kill -0 "$_i" || _active=active; }
_m "start look"
_tab='	' _in=$hrun_state/lock${_scope:+-$_scope}
for _s in 1 2 3; do
  _visitor= _active=
  [ ! -r "$_in" ] || _visited "$_in" _running
  [ -n "$_active" ] && [ $_s != 3 ] && sleep 0.1 || break
done 2>/dev/null
printf '%s\n' "$_visitor" "$_active"
_m "end look 0"
`

func lookProgram(o Options) string {
	return "_run=" + sh.Quote(o.Run) + " _scope=" + sh.Quote(o.Scope) + " _within=" + sh.Quote(o.withinList()) + "\n" + look
}

// look takes the answer to the script of that name.
func (a *answers) look(o Options) error {
	err := a.expect("start look")
	if err != nil {
		return err
	}
	a.wait = wait{doing: "reading its lock"}
	_, out, _, err := a.status("look")
	shell, active, _ := strings.Cut(strings.TrimSpace(string(out.body)), "\n")
	a.session.addVisitor(Visitor{Scope: o.Scope, Shell: shell, Active: active != ""})
	return err
}
