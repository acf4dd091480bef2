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
// # Reading order
//
//   - A recipe's work: work.go finds what is next (work_remaining.go), probe.go observes it, and work_plan.go
//     plans it. Then either check.go reports it, or apply.go sends it (apply_link.go) and verifies it (apply_chain.go).
//   - A flow: flow.go and flow_step.go do a step, and flow_verdict.go reports it. To save round trips,
//     lookahead.go probes later steps early, and lookahead_chain.go applies them early.
//   - A check: check_predict.go plans from the forecast (check_machine.go), and check_certainty.go decides whether the
//     result is provisional.
//   - Handlers: handler_pending.go knows their markers, and handler_store.go writes them.
//   - Several hosts: fleet_job.go runs them together, and delegate.go lets one work for another.
//   - A distributed run: worker_peers.go exchanges the state of hosts, and worker_recovery.go takes over from a lost worker.
//
// # Concurrency
//
// One goroutine at a time works on a host. Others may only query it (work_deferred.go), or delegate a task to it
// while it is idle or paused.
package converge
