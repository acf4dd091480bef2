// Package recipestest tests roles and recipes in memory, within milliseconds.
//
// [Host] and [Outline] list the tasks that a role gives a host, and the handlers
// that they notify.
//
// [Simulate] creates simulated hosts. [World.Check] and [World.Apply] run a play on
// them with the real scheduler. A second Apply should do nothing, and an Apply after
// an injected failure should finish the job. [SimulateAfter] starts from hosts that
// an earlier version of the recipe has configured.
//
// Runs are rendered as text, which [Golden] compares with a file under version
// control. A changed template or an unexpected restart then shows up in code review.
//
// No script runs: each task supplies its probe's output (see
// [github.com/hrun-dev/hrun/tasks.Sampler]). To test scripts, use
// [github.com/hrun-dev/hrun/tasks/taskstest] or
// [github.com/hrun-dev/hrun/recipes/recipestest/containertest].
package recipestest
