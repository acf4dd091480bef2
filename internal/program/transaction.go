package program

import "github.com/hrun-dev/hrun/tasks/sh"

// A Transaction is a task after which a run must either reach a [Commit], or roll back.
//
// The task itself has to arrange the rollback on its host, since the run may be killed. The
// methods only let a run that is still alive wait for it, and report how it went. Until
// the commit, a host fails if its shell ends.
type Transaction interface {
	// Rollback is called if the run fails first. Each call of run executes a script on all
	// hosts of the task's stage, also on failed ones. It returns a warning, or "".
	Rollback(run func(sh.Script) []Answer) string

	// Interrupted returns the warning for a run that can no longer use its hosts.
	Interrupted() string
}

// A Commit is a task whose stage ends the open [Transaction], if the run gets to start it.
type Commit interface {
	Commits()
}
