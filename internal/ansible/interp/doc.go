// Package interp runs Ansible's plays on hrun's engine.
//
// Each host has a [walker], which goes through the play's tree and hands the engine one task at a time.
// Under the linear strategy, it waits before each task until no other host is at an earlier one.
//
// # Files
//
// A file's name starts with its subject. A task passes through the first six in order:
//
//   - run: what all plays share ([Run]), such as settings, plugins and secrets
//   - play: a [Play], its batches, and its prompts, facts and vars_files
//   - walk: one host's way through blocks, roles, tasks and loops, with scopes, tags and run_once
//   - call: one [call] of a module: its conditions, arguments, login, retries and result
//   - action: the modules that work on the play, such as set_fact, debug and the includes
//   - host: what all other modules work on ([host]), and the steps that go to the engine
//   - handler: notifying, choosing and running handlers, also for an earlier run that has failed
//   - check: what a check does with results that it cannot know
//   - lookahead: naming later tasks early, to save round trips
//   - gorole: Go roles within playbooks
//   - recipe: modules and YAML tasks within Go recipes
//   - plan: what a saved plan pins, guards and repeats; package inputs finds its inputs
//   - record: what a task manages and which results it uses, for leftovers, undo and resuming
//   - worker: what a distributed run shares between workers, and what it refuses
//   - callback: Ansible's style of output, and its callback plugins
//   - analysis: following the variables of a play without running it, for hrun explain
//
// The tests have the same prefixes, and need no shell; start with lab_test.go.
//
// # Modes
//
// The same code serves three modes (walk_mode.go):
//
//   - An apply changes the hosts.
//   - A check only plans. What only a change would show is a [jinja.Unknown]. A task that reads one is
//     reported as waiting, and what it would define is unknown in turn (check.go).
//   - A lookahead is a copy of the walker that names the next tasks, so that their probes share a round trip
//     (lookahead.go). It cannot act: its driver is [idleDriver], and all that other hosts can notice
//     goes through [others].
//
// A check predicts, a lookahead speculates, and a task declares its effects. docs/internals/terms.md has the other terms.
package interp
