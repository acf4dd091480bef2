package tasks

import "github.com/hrun-dev/hrun/tasks/sh"

// Questioner is a task whose probe can be answered together with those of other
// tasks, which saves processes on the host. It is only an optimization: the
// runner may run the probe instead at any time.
type Questioner interface {
	// Question must be a pure function of the task. The zero Question means that
	// the probe has to run.
	Question() Question
}

// A Question is a cheaper way to get the output of a probe.
//
// The questions of a host share one shell, which has a few seconds for all of
// them. Like a probe, their scripts must not change the host. They may set
// variables and define functions whose names do not start with "_" or "hrun_",
// and may change IFS, set -f and the positional parameters, which each script gets
// again. They must not change anything else in the shell, shadow a command or leave a
// process behind. If a script exits or hangs, the remaining tasks run their probes.
type Question struct {
	// Probe is the script that the question stands in for. The question is ignored
	// unless the task's Probe method returns the same, so a type that embeds a task
	// and overrides Probe does not inherit a wrong answer.
	Probe sh.Script

	// Query runs once for up to a few hundred questions that have the same Query,
	// with their distinct subjects in "$@". It leaves its findings in variables; its
	// output is discarded. If it returns a non-zero status, these tasks run their
	// probes. It may be empty.
	Query sh.Script

	// Subject is what Query is asked about, such as a path.
	Subject string

	// Answer runs after Query, with the position of Subject among Query's arguments
	// in $1. It either prints exactly what Probe would print and returns 0, or
	// returns another status: then its output is discarded and the probe runs, in
	// the same round trip. It must do the latter if the probe would fail or print a
	// NUL byte, and should whenever the state is unusual.
	Answer sh.Script
}

// QuestionOf returns the question that stands in for the probe of t, or the zero
// Question if there is none.
func QuestionOf(t Task) Question {
	if asker, ok := t.(Questioner); ok {
		if q := asker.Question(); q.Answer != "" && q.Probe == t.Probe() {
			return q
		}
	}
	return Question{}
}
