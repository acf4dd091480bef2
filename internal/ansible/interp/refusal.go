package interp

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/transport"
)

// refusedError says that sudo, su or doas has not started a step. It ends the module, which must not
// take it for the status of a script, and fails only the task.
type refusedError struct{ *transport.BecomeError }

// asRefusal returns a [refusedError] for an error of the driver that is one, and any other unchanged.
func asRefusal(err error) error {
	if _, waits := err.(*program.Waiting); waits {
		return err
	}
	if refused, ok := errors.AsType[*transport.BecomeError](err); ok {
		return refusedError{refused}
	}
	return err
}

// final reports whether Ansible raises an error, to which failed_when and until do not apply. It
// takes any other refusal for a module that has crashed.
func (e refusedError) final() bool {
	return e.Reason == transport.PasswordNeeded || e.Reason == transport.PasswordWrong
}

func (e refusedError) result() (*jinja.Dict, error) {
	result := jinja.DictOf("changed", false, "failed", true, "msg", e.Error(), "exception", e.Error())
	if !e.final() {
		result.Set("rc", int64(1))
		result.Set("module_stdout", "")
		result.Set("module_stderr", e.Stderr)
	}
	return result, &program.Failure{Err: e.BecomeError}
}
