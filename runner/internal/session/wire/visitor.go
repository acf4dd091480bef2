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
// taking its locks, or with [Options.Look] the ones that it has seen at its start.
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

// look prints the visitors without taking a lock: that of the machine, and that of the scope. Each has a second line
// that says whether it is active. A shell that has yielded the lock may take it again, and so counts; see
// [Session.Yield]. That of a run which has just ended gets time to exit.
const look = findVisitor + `_tab='	' _lock=$hrun_state/lock
_running() {
  [ -z "$_active" ] || return 0
  if [ /proc/"$_i"/fd/9 -ef "$_lock" ] || [ /proc/"$_i"/fd/4 -ef "$_lock" ]; then _active=active; fi
  if [ -n "${hrun_tools-}" ] && kill -0 "$_i"; then _active=active; fi
}
_look() {
  for _s in $2; do
    _visitor= _active=
    [ ! -r "$1" ] || _visited "$1" _running
    [ -n "$_active" ] && [ $_s = again ] && sleep 0.1 || break
  done 2>/dev/null
  printf 'shell %s\n%s\n' "$_visitor" "${_active:-ended}"
}
_m "start look"
if [ -z "$_scope" ]; then _look "$_lock" "again again last"; else _look "$_lock" last; _look "$_lock-$_scope" "again again last"; fi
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
	lines := strings.Split(strings.TrimSpace(string(out.body)), "\n")
	for i, scope := range []string{"", o.Scope} {
		if 2*i+1 < len(lines) {
			a.session.addVisitor(Visitor{Scope: scope, Shell: strings.TrimPrefix(lines[2*i], "shell"), Active: lines[2*i+1] == "active"})
		}
	}
	return err
}
