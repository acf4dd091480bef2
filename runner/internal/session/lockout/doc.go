// Package lockout makes a host undo a run that has locked hrun out.
//
// Before the first change in an account, hrun starts a watcher there. Like the process of package guard, it
// is detached and needs no help from the control node. But it cannot go by the run's shell, which is often
// replaced, and which never ends if a firewall drops its packets. So it holds a lease, which hrun renews over
// a login of its own. Once the lease has expired, the watcher undoes the run from the host record.
//
// When the host's work is done, the renewals stop, and only a new login can disarm the watcher.
//
// Invariant: a watcher's state is the name of one file. Both disarming and firing rename that file, so only
// one of them succeeds. hrun reports success only after it has read the state "kept".
//
//	armed -> kept
//	armed -> undoing -> undone, or partial
//
// An undo and a prune take themselves back in the same way; see [Scope].
//
// arm.go arms, settle.go disarms, and logins.go decides which logins count. watcher.go talks to one watcher, with
// the scripts in scripts.go or attended.go. program.go is the watcher itself, and access.go what it restores
// besides the record. load.go puts changed files into effect before the new login.
package lockout
