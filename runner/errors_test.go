package runner_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
)

func TestHintsNameWhatTheReaderCanSet(t *testing.T) {
	t.Parallel()
	client := runner.New(clientHosts(t, "a"), runner.Options{})
	for _, c := range []struct {
		err          error
		flag, option string
	}{
		{&runner.LockedError{}, "--lock-wait", "Options.LockWait"},
		{&runner.TaskError{Err: &runner.TimeoutError{}}, "--task-timeout", "Options.TaskTimeout"},
		{&runner.HostError{Err: &transport.BecomeError{Reason: transport.PasswordNeeded}}, "-K", "Become.Password"},
	} {
		if hint := runner.Hint(c.err); !strings.Contains(hint, c.flag) || strings.Contains(hint, c.option) {
			t.Errorf("%T: the command's hint is %q", c.err, hint)
		}
		if hint := client.Hint(c.err); !strings.Contains(hint, c.option) || strings.Contains(hint, c.flag) {
			t.Errorf("%T: the program's hint is %q", c.err, hint)
		}
	}
}

func TestEventsOfAClientHintAtOptions(t *testing.T) {
	t.Parallel()
	rec := &record{}
	c := runner.New(clientHosts(t, "a"), runner.Options{Reporter: rec})
	_, _ = c.Apply(t.Context(), recipe(func(p *recipes.Play) error {
		p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.Task(cell{Path: h.Connection.State + "/x", Want: "y", Do: "sleep 600"}).Timeout(50 * time.Millisecond)
			return nil
		}))
		return nil
	}))
	if hint := rec.find("cell x").Hint; !strings.Contains(hint, "Options.TaskTimeout") {
		t.Errorf("got hint %q", hint)
	}
}

func TestExitCode(t *testing.T) {
	t.Parallel()
	other := errors.New("other")
	failed, refused := &runner.TaskError{Err: other}, &runner.TaskError{Err: &runner.RefusedError{Err: other}}
	unreachable, stopped := &runner.HostError{Err: other}, &runner.StoppedError{}
	for _, c := range []struct {
		errs []error
		want int
	}{
		{nil, 0},
		{[]error{other}, 1},
		{[]error{stopped}, 2},
		{[]error{unreachable, &runner.FactError{Err: other}}, 2},
		{[]error{stopped, unreachable, other}, 4},
		{[]error{stopped, unreachable, refused}, 3},
		{[]error{unreachable, refused, failed}, 2},
		{[]error{refused, &runner.HostError{Task: "t", Err: other}}, 2},
		{[]error{unreachable, &runner.LockedError{}}, 2},
	} {
		if got := runner.ExitCode(errors.Join(c.errs...)); got != c.want {
			t.Errorf("%v: got %d, want %d", c.errs, got, c.want)
		}
	}
}

func TestRunErrorIsOneLine(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                                  "",
		"plan again\n  web1: site: a\n":     "plan again; web1: site: a",
		"2 problems:\n\tfirst.\r\n\tsecond": "2 problems: first. second",
	} {
		err := &runner.RunError{Errors: []error{errors.New(text)}}
		if err.Error() != want {
			t.Errorf("got %q, want %q", err, want)
		}
	}
}
