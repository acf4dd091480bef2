package interp

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// A worker that takes over evaluates all templates again. Each reading of the clock, random
// number and answer of a lookup is therefore recorded. The successor gets the same values, so it
// takes the same path, and runs no lookup a second time.

// recorded implements [vars.Scope.Record] for the task with that ID.
func (w *walker) recorded(id, name string, optional bool, compute func() (any, error)) (v any, failed error) {
	data, replayed, err := w.driver.Record(id+" "+name, optional, func() []byte {
		v, failed = compute()
		if failed != nil && w.ctx.Err() != nil { // it was only interrupted
			return nil
		}
		return w.run.message(sentValue).answer(v, failed).data
	})
	if err != nil {
		return nil, fatalError{err}
	} else if !replayed {
		return v, failed
	} else if data == nil && optional {
		return nil, vars.ErrNotRecorded
	}
	kind, m := w.run.open(data)
	v, failed = m.answer()
	if kind != sentValue {
		m.fail(errDamaged)
	}
	if m.err != nil {
		return nil, fatalError{fmt.Errorf("the run cannot be resumed without a recorded value: %w", m.err)}
	}
	return v, failed
}

// recordedError has the text of an error, and as much of its cause as decides a play's path.
type recordedError struct {
	text  string
	cause error
}

func (e *recordedError) Error() string { return e.text }
func (e *recordedError) Unwrap() error { return e.cause }

// answer writes a value, or else an error.
func (e *encoder) answer(v any, err error) *encoder {
	e.flags(err != nil, errors.Is(err, fs.ErrNotExist))
	if err == nil {
		return e.value(v)
	}
	var cause any
	if unknown, ok := errors.AsType[jinja.Unknown](err); ok {
		cause = unknown
	} else if undefined, ok := errors.AsType[jinja.Undefined](err); ok {
		cause = undefined
	}
	return e.traced(err.Error()).value(cause)
}

func (d *decoder) answer() (any, error) {
	var failed, missing bool
	d.flags(&failed, &missing)
	if !failed {
		return d.value(), nil
	}
	err := &recordedError{text: d.traced()}
	err.cause, _ = d.value().(error)
	if err.cause == nil && missing {
		err.cause = fs.ErrNotExist
	}
	return nil, err
}
