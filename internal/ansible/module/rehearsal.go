package module

import (
	"cmp"
	"errors"
	"time"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
)

// Rehearse returns the error with which a call fails on every host, or nil. It finds what no schema
// says, such as an invalid mode, by running the module up to its first question to the outside.
func (m Module) Rehearse(args *Args) error {
	if args.Err() != nil || m.Run == nil {
		return args.Err()
	}
	r := &rehearsal{args: args}
	defaults := func(Module) (*jinja.Dict, error) { return nil, r.end(nil) }
	_, err := m.Run(&Call{Host: r, Args: args, Direct: true, Defaults: defaults})
	if r.ended {
		return r.fault
	}
	return cmp.Or(args.Err(), err)
}

// rehearsal is a host that answers nothing.
type rehearsal struct {
	args  *Args
	ended bool
	fault error // that was known at the end
}

func (r *rehearsal) end(fault error) error {
	if !r.ended {
		r.ended, r.fault = true, cmp.Or(r.args.Err(), fault)
	}
	return errors.New("there is no host yet")
}

func (r *rehearsal) Do(all ...tasks.Task) (Outcome, error) {
	var fault error
	for _, t := range all {
		if v, ok := t.(interface{ Validate() error }); ok {
			fault = cmp.Or(fault, v.Validate())
		}
	}
	return Outcome{}, r.end(fault)
}

func (r *rehearsal) DoLocal(all ...tasks.Task) (Outcome, error)    { return r.Do(all...) }
func (r *rehearsal) Reconnect(time.Duration) error                 { return r.end(nil) }
func (r *rehearsal) Sleep(time.Duration) error                     { return r.end(nil) }
func (r *rehearsal) Find(string, string) (string, error)           { return "", r.end(nil) }
func (r *rehearsal) Read(string) ([]byte, bool, error)             { return nil, false, r.end(nil) }
func (r *rehearsal) Render(string, map[string]any) (string, error) { return "", r.end(nil) }
func (r *rehearsal) Var(string) (any, bool, error)                 { return nil, false, r.end(nil) }
func (r *rehearsal) Conceal(string)                                {}
func (r *rehearsal) Warn(string)                                   {}
