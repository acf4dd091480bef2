package bridge

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// worker is a fork of the server. It does one request at a time.
type worker struct {
	codec  codec
	conn   *python.Worker
	owners int  // how many playbooks and roles it knows
	spent  bool // a request has not come to its end
}

func (w *worker) close() { w.conn.Close() }

// abort kills a worker in the middle of a request.
func (w *worker) abort() { w.conn.Abort() }

// message is what a worker sends: a question, or with the Op "done" its reply to the request.
type message struct {
	Op            string
	Path          []string
	Number        int
	Text          string
	Data, Rest    []byte
	Library       string // comes between Data and Rest
	Local, Remote string
	Secrets       []string // that have been registered since the last message

	Value     json.RawMessage
	Error     string
	Undefined bool
	Plain     bool // the task has run only the code of ansible-core on the control node
	Warnings  []string
}

// fields are a request or an answer.
type fields map[string]any

// refusal is an error that is the plugin's to handle. Any other error of an answer ends the request.
type refusal struct{ error }

// died returns the error for a worker that has stopped answering.
func (w *worker) died() error { return w.conn.Died() }

func timedOut(limit time.Duration) error {
	return &program.Failure{Err: fmt.Errorf("timed out after %s", limit), Timeout: limit}
}

// do sends a request, and answers the worker's questions until it is done. Those that the
// scope cannot answer go to relay, which may be nil. Limit is how long the worker may take for each message,
// or 0.
func (w *worker) do(ctx context.Context, limit time.Duration, request fields, scope Scope, relay func(message) (fields, error)) (message, error) {
	w.spent = true
	stop := context.AfterFunc(ctx, w.abort)
	defer stop()
	dirs := scope.SearchPath()
	request["search"], request["basedir"] = dirs, dirs[len(dirs)-1]
	var unreadable error // the first variable that could not be evaluated
	lacking := map[string]error{}
	for next := request; ; {
		m, err := w.exchange(next, limit)
		if err != nil {
			return m, cmp.Or(context.Cause(ctx), err)
		}
		for _, secret := range m.Secrets {
			scope.Mask(secret)
		}
		switch m.Op {
		case "done":
			w.spent = !stop()
			return m, cmp.Or(m.unmetNeed(lacking), m.conclude(scope, unreadable))
		case "variable", "names", "decrypt":
			if err := m.usedNeed(lacking); err != nil {
				return m, err
			}
			if next, err = w.answer(m, scope); errors.As(err, new(jinja.Unknown)) {
				return m, err
			} else if err != nil {
				if unmet.Is(err) && len(m.Path) > 0 {
					lacking[m.Path[len(m.Path)-1]] = err
					next = fields{"unmet": true}
					continue
				}
				unreadable, err = cmp.Or(unreadable, err), refusal{err}
			}
		default:
			if relay == nil {
				return m, w.died()
			}
			next, err = relay(m)
		}
		if errors.As(err, new(refusal)) {
			next = fields{"error": err.Error()}
		} else if err != nil {
			return m, err
		}
	}
}

func (w *worker) exchange(f fields, limit time.Duration) (m message, err error) {
	err = w.conn.Exchange(f, &m, limit)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return m, timedOut(limit)
	}
	return m, err
}

// conclude shows the warnings of a reply, and returns its error.
func (m message) conclude(scope Scope, unreadable error) error {
	for _, warning := range m.Warnings {
		scope.Warn(warning)
	}
	switch {
	case m.Undefined && unreadable != nil:
		return unreadable
	case m.Undefined:
		return jinja.Undefined{Reason: m.Error}
	case m.Error != "":
		return errors.New(m.Error)
	}
	return nil
}

// answer answers a question about the control node.
func (w *worker) answer(m message, scope Scope) (fields, error) {
	switch m.Op {
	case "names":
		names, err := scope.Names(m.Path)
		return fields{"names": names}, err
	case "decrypt":
		text, err := scope.Decrypt(m.Text)
		return fields{"data": []byte(text)}, err
	}
	v, defined, err := scope.Variable(m.Path)
	if err != nil || !defined {
		return fields{}, err
	}
	encoded, err := w.codec.encode(v)
	return fields{"defined": true, "value": encoded}, err
}
