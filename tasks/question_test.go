package tasks_test

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// Feature is the example of docs/go/writing-tasks.md.
type Feature struct {
	tasks.Task
	Name string
}

func (f Feature) Probe() sh.Script { return "enabled=$(appctl features) || exit\n" + f.state() }

func (f Feature) Question() tasks.Question {
	return tasks.Question{Probe: f.Probe(), Query: "enabled=$(appctl features)", Answer: f.state()}
}

func (f Feature) state() sh.Script {
	return `case " $enabled " in *` + sh.Word(" "+f.Name+" ") + `*) echo on ;; *) echo off ;; esac`
}

func TestQuestion(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"appctl": "echo tls gzip"})
	for name, want := range map[string]string{"gzip": "on\n", "zip": "off\n"} {
		f := Feature{Name: name}
		if got, ok := h.Answer(f); !ok || got != want || h.Probe(f) != want {
			t.Errorf("%s: answer %q, %v, want %q", name, got, ok, want)
		}
	}
	broken := taskstest.NewHost(t, "dash", map[string]string{"appctl": "exit 1"})
	if got, ok := broken.Answer(Feature{Name: "tls"}); ok {
		t.Errorf("a failed query led to the answer %q", got)
	}
}
