package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/console"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
)

func TestExitStatus(t *testing.T) {
	cause := errors.New("cause")
	task := &runner.TaskError{Host: "a", Stage: "s", Task: "t", Err: cause}
	host := &runner.HostError{Host: "b", Err: cause}
	locked := &runner.LockedError{Host: "c", Holder: "d"}
	interrupt, terminate := &SignalError{syscall.SIGINT}, &SignalError{syscall.SIGTERM}
	for _, c := range []struct {
		err  error
		want int
	}{
		{nil, 0},
		{cause, 1},
		{&inventory.EmptyGroupError{Group: "web"}, 1},
		{multierror.Append(nil, fmt.Errorf("stage: %w", &inventory.ParameterError{})), 1},
		{task, 2},
		{locked, 2},
		{multierror.Append(nil, host, task), 2},
		{multierror.Append(nil, host, locked), 2},
		{errors.Join(multierror.Append(nil, host), &CommandError{[]string{"a"}}), 2},
		{errors.Join(nil, multierror.Append(nil, host, host)), 4},
		{multierror.Append(nil, host, &runner.HostError{Host: "b", Lost: true, Task: "t", Err: cause}), 2},
		{&PendingError{Hosts: []string{"a"}}, 3},
		{&inventory.NoMatchError{Pattern: "x"}, 5},
		{&UnknownRecipeError{Name: "x"}, 5},
		{&PathRecipeError{Path: "./x"}, 5},
		{&NoHostError{}, 5},
		{cmderr.Usagef("no"), 64},
		{errors.Join(nil, &ReportError{cause}), 74},
		{errors.Join(cause, &ReportError{cause}), 1},
		{errors.Join(task, &ReportError{cause}), 2},
		{&interrupted{&SignalError{syscall.SIGHUP}, nil}, 129},
		{&interrupted{interrupt, nil}, 130},
		{&interrupted{interrupt, multierror.Append(nil, task)}, 130},
		{&interrupted{terminate, errors.Join(context.Canceled, task)}, 143},
	} {
		if got := exitStatus(c.err); got != c.want {
			t.Errorf("%v: got %d, want %d", c.err, got, c.want)
		}
		if listed := fmt.Sprintf("%5d  ", c.want); !strings.Contains(cmderr.ExitCodes, listed) {
			t.Errorf("--help does not list %d", c.want)
		}
	}
}

func TestErrorsThatWereNotReportedArePrinted(t *testing.T) {
	var stderr strings.Builder
	c := &console.Console{Name: "hrun", Stderr: &stderr}
	c.PrintErrors(&interrupted{&SignalError{syscall.SIGTERM}, errors.Join(context.Canceled,
		multierror.Append(nil, &runner.TaskError{Err: errors.New("x")}, multierror.Append(nil, errors.New("one"),
			fmt.Errorf("recipe: %w", multierror.Append(nil, errors.New("two\x1b[2J"), errors.New("three"))))))})
	want := "hrun: interrupted by SIGTERM\nhrun: one\nhrun: recipe: two\\x1b[2J\nhrun: recipe: three\n"
	if stderr.String() != want {
		t.Errorf("got %q, want %q", stderr.String(), want)
	}
}

func TestErrorsOfCommandsHavePublicTypes(t *testing.T) {
	cause := errors.New("cause")
	for _, c := range []struct {
		err    error
		is     func(error) bool
		status int
	}{
		{cmderr.Usagef("no"), cmderr.Is[*UsageError], 64},
		{&cmderr.UsageError{Err: &cmderr.PathRecipeError{Path: "./x"}}, cmderr.Is[*PathRecipeError], 64},
		{&cmderr.PendingError{Hosts: []string{"a"}}, cmderr.Is[*PendingError], 3},
		{&cmderr.CommandError{Hosts: []string{"a"}}, cmderr.Is[*CommandError], 2},
		{&cmderr.UnknownRecipeError{Name: "x"}, cmderr.Is[*UnknownRecipeError], 5},
		{&cmderr.ReportError{Err: cause}, cmderr.Is[*ReportError], 74},
		{&cmderr.UntrustedError{Why: "x"}, cmderr.Is[*UntrustedError], 3},
	} {
		for _, err := range []error{c.err, fmt.Errorf("a: %w", c.err), errors.Join(nil, multierror.Append(nil, c.err, c.err))} {
			if got := public(err); !c.is(got) || got.Error() != err.Error() || exitStatus(err) != c.status {
				t.Errorf("%v became %#v, with exit status %d", err, got, exitStatus(err))
			}
		}
	}
	if got := public(cause); got != cause {
		t.Errorf("another error became %#v", got)
	}
}
