package module

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Collected is a task that a module has asked for.
type Collected struct {
	Task  tasks.Task
	Local bool // it is for the control node
}

// Collect returns the tasks that a call asks for if each of them is planned. It runs none, and uses
// the host only for variables and the files of the control node. The outcomes that the module gets
// have no probe output, so it may give up before its last task.
//
// The error says that the module has panicked, which is a bug, and may quote a secret. The tasks are
// then those before the panic.
func (m Module) Collect(h Host, args *Args) (all []Collected, err error) {
	c := &collector{Host: h, args: args}
	defer func() {
		if recovered := recover(); recovered != nil {
			all, err = c.all, fmt.Errorf("panic: %v", recovered)
		}
	}()
	_, _ = m.Run(&Call{Host: c, Args: args})
	return c.all, nil
}

// collector is a host that does nothing.
type collector struct {
	Host
	args  *Args
	all   []Collected
	calls int
}

// maxCalls ends a module that polls.
const maxCalls = 32

var errCollected = errors.New("the tasks of the call are known")

func (c *collector) add(ts []tasks.Task, local bool) (Outcome, error) {
	c.calls++
	if c.calls > maxCalls || c.args.Err() != nil {
		return Outcome{}, errCollected
	}
	for _, t := range ts {
		c.all = append(c.all, Collected{t, local})
	}
	return Outcome{Changed: true, Planned: true}, nil
}

func (c *collector) Do(ts ...tasks.Task) (Outcome, error)      { return c.add(ts, false) }
func (c *collector) DoLocal(ts ...tasks.Task) (Outcome, error) { return c.add(ts, true) }
func (*collector) Reconnect(time.Duration) error               { return errCollected }
func (*collector) Sleep(time.Duration) error                   { return errCollected }
func (*collector) Warn(string)                                 {}

func (c *collector) Render(path string, options map[string]any) (string, error) {
	text, _ := c.Host.Render(path, options)
	return cmp.Or(text, effect.Wildcard), nil
}
