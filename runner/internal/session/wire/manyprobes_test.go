package wire_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks"
)

func TestLongSeriesRunsWithoutTheProbesInMemory(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		s, dir := open(t, wire.Options{}), t.TempDir()
		var b wire.Batch
		links := make([]wire.Link, 50)
		for i := range links {
			b.Define(i, "true")
			links[i] = wire.Link{Task: i, Write: &tasks.Write{Path: fmt.Sprint(dir, "/", i), Mode: "644"}}
		}
		b.Holds(1001)
		b.Break("mv")
		b.Chain(links)
		if got := do(t, s, &b); got[len(got)-1].Kind != wire.Stale || got[len(got)-1].Task != len(links) {
			t.Errorf("the series has used a function of the session's shell: %+v", got[0])
		}
	})
}

func TestManyQuestionsRunWithoutTheProbesInMemory(t *testing.T) {
	asked := scripted{question: tasks.Question{Probe: "echo probe", Answer: `echo "answer${_P0+ behind probes}${_A0+ behind answers} $hrun_state"`}}
	refused := scripted{question: tasks.Question{Probe: "echo probe", Answer: "false"}}
	all := append(slices.Repeat([]tasks.Task{asked}, 1000), refused)
	onSystems(t, func(t *testing.T, sys system) {
		s := sys.open(t, t.TempDir())
		for range 2 {
			got := do(t, s, observation(all, tasks.Task.Probe))
			if len(got) != len(all) || !strings.HasPrefix(got[0].Stdout, "answer /") || got[1000].Stdout != "probe\n" {
				t.Fatalf("%d results, from %+v to %+v", len(got), got[0], got[len(got)-1])
			}
		}
	})
}
