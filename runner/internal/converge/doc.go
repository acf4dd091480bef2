// Package converge brings one host to its desired state. It probes the host's tasks, plans them, and
// then either applies the changes or only reports them. Package schedule decides when a host does
// which [Part] of its work. docs/internals/terms.md defines the words, and docs/internals/round-trips.md lists the shortcuts.
//
// # Types
//
// A [Fleet] is the hosts of a run. Each [Host] has an item for each of its steps. A probe gives an item
// an observation, from which the task makes a plan. In an apply, consecutive plans become the links of
// a chain, which is one round trip. A playbook is a flow, and a driver does its steps one at a time.
//
// # Files
//
// A file's name starts with its subject:
//
//   - fleet: all hosts, and the jobs in which they work together
//   - host: one host's connection, accounts, lock, facts and outcome
//   - work: a recipe's items and their plans, with branches, retries and rolling updates
//   - probe: making observations, and knowing which are still valid
//   - check: planning from the forecast, and deciding whether a result is provisional
//   - apply: approving, sending and verifying a chain, and the protection against a lockout
//   - report: the events that tell a result, with its evidence and its time
//   - flow: doing a playbook's steps one at a time, and taking its verdict on them
//   - lookahead: probing and applying a flow's later steps early, to save round trips
//   - handler: the markers of pending handlers
//   - delegate: one host working for another
//   - local: files of the control node that change after a recipe has read them
//   - record: the host record, and the edits, leftovers and undone changes that it shows
//   - worker: mirroring the hosts of other workers, and taking over from a lost one
//
// To follow a recipe's task, read work.go, probe.go and work_plan.go, and then either check.go, or
// apply.go and apply_chain.go. A playbook's task starts in flow_step.go. The tests have the same
// prefixes; start with lab_scenario_test.go.
//
// # Concurrency
//
// One goroutine at a time works on a host. Others may only query it (work_deferred.go), or delegate a task to it
// while it is idle or paused.
package converge
