package wire

import "strings"

// Each shell that takes the lock writes the last line of its file. So that line shows whether another run has
// had the lock between two points in time, at no cost in round trips.

// Visitor is the last shell of another run that has taken the lock. The zero value is none.
type Visitor struct {
	Shell  string // its run and its process
	Active bool   // a shell in the file was still running
}

// Visitor returns what the shell has found when it last took the lock, or with [Options.Look] when it started.
func (s *Session) Visitor() Visitor { return s.visitor }

// noteVisitor defines _visited, which sets _visitor from a lock file. It stops at the first line of the
// run in _run, since a machine may have hundreds of names. A second argument is a command to run for each line.
const noteVisitor = `_visited() {
  while IFS='	' read -r _o _g _r _p _i; do
    [ "$_r" != "$_run" ] || break
    _visitor="${_r:-$_o} $_i"
    ${2-}
  done <"$1"
}
`

// look prints the visitor without taking the lock, and then whether it is active. A shell that has yielded the
// lock may take it again, so any running process counts. That of a run which has just ended gets time to exit.
const look = noteVisitor + `_running() { [ -n "$_active" ] || ! kill -0 "$_i" || _active=active; }
_m "start look"
for _s in 1 2 3; do
  _visitor= _active=
  [ ! -r "$hrun_state/lock" ] || _visited "$hrun_state/lock" _running
  [ -n "$_active" ] && [ $_s != 3 ] && sleep 0.1 || break
done 2>/dev/null
printf '%s\n' "$_visitor" "$_active"
_m "end look 0"
`

// look takes the answer to the script of that name.
func (a *answers) look() error {
	err := a.expect("start look")
	if err != nil {
		return err
	}
	a.wait = wait{doing: "reading its lock"}
	_, out, _, err := a.status("look")
	shell, active, _ := strings.Cut(strings.TrimSpace(string(out.body)), "\n")
	a.session.visitor = Visitor{Shell: strings.TrimSpace(shell), Active: active != ""}
	return err
}
