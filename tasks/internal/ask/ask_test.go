package ask_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/tasks/internal/ask"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestAnswer(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			for probe, want := range map[sh.Script]string{
				ask.Probe("echo yes", "no-such-client", "cat"): "yes <nil>",
				ask.Probe("echo yes", "no-such-client"):        " client is not installed",
				ask.Probe("echo down >&2; exit 2", "cat"):      " down",
				ask.Probe("false", "cat"):                      " client gave no answer",
			} {
				r := h.Run(probe)
				answer, err := ask.Answer(r.Stdout, "client")
				if got := fmt.Sprint(answer, " ", err); got != want || r.Status != 0 {
					t.Errorf("%s: got %q and status %d, want %q", kind, got, r.Status, want)
				}
			}
		})
	}
}
