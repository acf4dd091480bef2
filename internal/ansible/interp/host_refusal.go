package interp

import (
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// refusedError says that sudo, su or doas has not started a step. It ends the module, which must not
// take it for the status of a script, and fails only the task.
type refusedError struct{ refusal *program.Refusal }

func (e refusedError) Error() string { return e.refusal.Cause.Error() }

// asRefusal returns a [refusedError] for an error of the driver that is one, and any other unchanged.
func asRefusal(err error) error {
	if refusal, ok := err.(*program.Refusal); ok {
		return refusedError{refusal}
	}
	return err
}

// final reports whether Ansible raises an error, to which failed_when and until do not apply. It
// takes any other refusal for a module that has crashed.
func (e refusedError) final() bool { return e.refusal.Password }

func (e refusedError) result() (*jinja.Dict, error) {
	result := jinja.DictOf("changed", false, "failed", true, "msg", e.Error(), "exception", e.Error())
	if !e.final() {
		result.Set("rc", int64(1))
		result.Set("module_stdout", "")
		result.Set("module_stderr", e.refusal.Stderr)
	}
	return result, &program.Failure{Err: e.refusal.Cause}
}
