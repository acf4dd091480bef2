package commands

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/launch"
)

// report is what the result of command or shell needs to know about the call. A job stores it.
type report struct {
	Argv             []string
	Shell            bool // the last of Argv is the command line
	Strip            bool
	Creates, Removes string
}

var errStatus = errors.New("non-zero return code")

func (r report) cmd() any {
	if r.Shell {
		return r.title()
	}
	return r.Argv
}

// title does not quote, so that secrets in it are recognized and masked.
func (r report) title() string {
	if r.Shell {
		return r.Argv[len(r.Argv)-1]
	}
	return strings.Join(r.Argv, " ")
}

// unstarted returns the result of a command that has not run.
func (r report) unstarted(message string) module.Result {
	return module.Result{"cmd": r.cmd(), "rc": 0, "stdout": "", "stderr": "", "start": nil, "end": nil, "delta": nil, "msg": message}
}

// result returns the result of command or shell, and an error if that is a failure.
func (r report) result(e ending) (module.Result, error) {
	result := r.unstarted("")
	result["changed"] = false
	fail := func(rc any, message string) (module.Result, error) {
		result["rc"], result["msg"] = rc, message
		return result, errors.New(message)
	}
	switch {
	case e.Found == launch.Created:
		result["stdout"], result["msg"] = "skipped, since "+r.Creates+" exists", "the command was not run: "+r.Creates+" exists"
		return result, nil
	case e.Found == launch.Removed:
		result["stdout"], result["msg"] = "skipped, since "+r.Removes+" does not exist", "the command was not run: "+r.Removes+" does not exist"
		return result, nil
	case e.Found == launch.NoDirectory, e.Status == 1 && e.Stderr == launch.CannotEnter:
		return fail(nil, "cannot change directory to chdir, so the command was not run")
	case e.Status == 2 && e.Stderr == launch.NotFound:
		result["cmd"] = launch.Join(r.Argv)
		return fail(2, "[Errno 2] No such file or directory: "+r.Argv[0])
	case e.Status == 13 && e.Stderr == launch.NotAllowed:
		result["cmd"] = launch.Join(r.Argv)
		return fail(13, "[Errno 13] Permission denied: "+r.Argv[0])
	}
	if r.Strip {
		e.Stdout, e.Stderr = strings.TrimRight(e.Stdout, "\r\n"), strings.TrimRight(e.Stderr, "\r\n")
	}
	const layout = "2006-01-02 15:04:05.000000"
	result["changed"], result["stdout"], result["stderr"] = true, e.Stdout, e.Stderr
	result["start"], result["end"], result["delta"] = e.Start.Format(layout), e.End.Format(layout), delta(e.End.Sub(e.Start))
	if e.Status != 0 {
		return fail(e.Status, errStatus.Error())
	}
	return result, nil
}

// delta formats a duration as Python does.
func delta(d time.Duration) string {
	d = max(d, 0)
	return fmt.Sprintf("%d:%02d:%02d.%06d", d/time.Hour, d/time.Minute%60, d/time.Second%60, d/time.Microsecond%1e6)
}

// plain returns the result of raw or script.
func plain(e *ending, err error) (module.Result, error) {
	if e == nil {
		return nil, err
	}
	result := module.Result{"changed": true, "rc": e.Status, "stdout": e.Stdout, "stderr": e.Stderr}
	if e.Status != 0 {
		result["msg"], err = errStatus.Error(), cmp.Or(err, errStatus)
	}
	return result, err
}
