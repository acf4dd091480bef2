package interp

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/message"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
)

// A worker that takes over evaluates all templates again, and must take the same path:
//
//	- command: ./backup
//	  when: 2 | random == 0
//
// So each reading of the clock, random number and answer of a lookup is recorded in the journal. The
// successor gets the same values, and runs no lookup a second time.

// recorded implements [vars.Scope.Record] for the task with that ID.
func (w *walker) recorded(id, name string, optional bool, compute func() (any, error)) (v any, failed error) {
	data, replayed, err := w.driver.Record(id+" "+name, optional, func() []byte {
		v, failed = compute()
		if failed != nil && w.ctx.Err() != nil { // it was only interrupted
			return nil
		}
		return w.run.message(sentValue).Answer(v, failed).Bytes()
	})
	if err != nil {
		return nil, fatalError{err}
	} else if !replayed {
		return v, failed
	} else if data == nil && optional {
		return nil, vars.ErrNotRecorded
	}
	kind, m := message.Open(data, w.run.vars)
	v, failed = m.Answer()
	if kind != sentValue {
		m.Reject()
	}
	if m.Err() != nil {
		return nil, fatalError{fmt.Errorf("the run cannot be resumed without a recorded value: %w", m.Err())}
	}
	return v, failed
}
