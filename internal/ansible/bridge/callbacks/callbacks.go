// Package callbacks runs callback plugins in a worker of the bridge's Python, and passes events to them
// in order. The Python side is callbacks.py, and events.py has a method for each kind of event.
package callbacks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// Selection names the plugins that may have to run. Ansible's own rules then decide about each.
type Selection struct {
	Stdout  string   `json:"stdout"`  // empty unless a plugin replaces the output
	Plugins []string `json:"plugins"` // the others, in the order of their calls
	Enabled []string `json:"enabled"` // the setting callbacks_enabled

	Dirs      []string `json:"dirs"`      // the setting callback_plugins
	Owners    []string `json:"owners"`    // the directories of playbooks and roles
	Playbooks []string `json:"playbooks"` // those of playbooks

	Limit time.Duration `json:"-"` // for one call; 0 means none
}

// Empty reports whether there is nothing to run.
func (s Selection) Empty() bool { return s.Stdout == "" && len(s.Plugins) == 0 }

// Options configure a session. All functions are required, and are called one at a time.
type Options struct {
	Selection

	Arguments map[string]any `json:"cli"`   // Ansible's context.CLIARGS
	Extra     map[string]any `json:"extra"` // the variables of -e
	Color     bool           `json:"color"`
	Columns   int            `json:"columns"`
	OneStream bool           `json:"one_stream"` // stderr is passed on as stdout, which keeps their order

	// Print gets all that the plugins have printed to a stream for one event.
	Print     func(text []byte, stderr bool)   `json:"-"`
	Warn      func(labeled string)             `json:"-"`
	Register  func(secret string)              `json:"-"`
	Variables func(host string) map[string]any `json:"-"`

	// Stop is called once if a plugin stops the run, before [Session.Wait] returns.
	Stop func(*StopError) `json:"-"`
}

// StopError says that a plugin has ended the run.
type StopError struct {
	Status int // that Ansible would exit with
	Text   string
}

func (e *StopError) Error() string { return e.Text }

// Event is a message for the plugins. Its key "op" names a method of the class Events.
type Event map[string]any

// Session is the plugins of one run. It is safe for concurrent use.
type Session struct {
	options Options
	worker  *python.Worker
	release func()
	outbox  outbox

	waiting sync.Mutex    // held during [Session.Wait]
	idle    chan struct{} // gets the answer to each wait
	ended   chan struct{} // closed when the plugins' process has ended

	loaded, hasStdout, lockstep atomic.Bool

	// Only [Session.listen] uses these until the process has ended.
	concluded bool // it is known why the process ends
	stopped   *StopError
	unusable  error           // the bridge has failed before the plugins were loaded
	faults    map[string]bool // that there has been a warning of
}

// Start tests the bridge, and loads the plugins. One that stops the run meanwhile is not an error of Start.
func Start(ctx context.Context, process *python.Process, o Options) (*Session, error) {
	worker, err := process.Fork(ctx, python.Preparation{Op: "callbacks", Owners: o.Owners, Playbooks: o.Playbooks})
	if err != nil {
		return nil, err
	}
	s := &Session{options: o, worker: worker, release: worker.Keep(), faults: map[string]bool{}, idle: make(chan struct{}, 1), ended: make(chan struct{})}
	s.outbox.filled = make(chan struct{}, 1)
	s.send(struct {
		Op      string  `json:"op"`
		Seconds float64 `json:"limit"`
		Options
	}{"callbacks", o.Limit.Seconds(), o})
	go s.outbox.deliver(worker.Messages, s.ended)
	go s.listen()
	s.Wait(ctx)
	if s.Ended() && s.unusable != nil {
		s.release()
		return nil, s.unusable
	}
	return s, nil
}

// Send queues an event, and returns at once.
func (s *Session) Send(e Event) { s.send(e) }

func (s *Session) send(message any) {
	if s.Ended() {
		return
	}
	line, err := json.Marshal(message)
	if err != nil {
		panic(err) // all values are plain
	}
	s.outbox.add(append(line, '\n'))
}

// Wait returns once the plugins have had all events so far, or have ended, or the context is done.
func (s *Session) Wait(ctx context.Context) {
	s.waiting.Lock()
	defer s.waiting.Unlock()
	if ctx.Err() != nil {
		return
	}
	s.send(Event{"op": "wait"})
	select {
	case <-s.idle:
	case <-s.ended:
	case <-ctx.Done():
	}
}

// Ended reports whether the plugins get no more events.
func (s *Session) Ended() bool {
	select {
	case <-s.ended:
		return true
	default:
		return false
	}
}

// Close waits until the plugins have had all events, and ends their process. It returns nil unless one
// of them has stopped the run.
func (s *Session) Close() *StopError {
	s.send(Event{"op": "end"})
	<-s.ended
	s.release()
	return s.stopped
}

// reply is a message of the plugins' process, or of the worker that supervises it.
type reply struct {
	Op, Plugin, Text string
	Error            string // an exception of the bridge itself
	Secrets          []string
	Data             []byte
	Stderr, Stdout   bool
	Lockstep         bool
	Killed           bool
	Status           int // negative for a signal
	Limit            float64
}

func (s *Session) listen() {
	defer close(s.ended)
	for {
		line, err := s.worker.Reader.ReadBytes('\n')
		if errors.Is(err, net.ErrClosed) { // by hrun, because the server has died
			s.crashed(s.worker.Died().Error())
			return
		}
		if err != nil {
			s.stop(1, "the process of the callback plugins was killed, which stops the run")
			return
		}
		var r reply
		err = json.Unmarshal(line, &r)
		if err != nil { // the process has died in the middle of it
			continue
		}
		if r.Op == "done" { // the supervisor has failed
			s.crashed(r.Error)
			return
		}
		s.handle(r)
		if r.Op == "exit" {
			// Closing the worker before it has gone would kill the programs that plugins have started.
			_ = s.worker.Messages.SetReadDeadline(time.Now().Add(time.Second))
			_, _ = io.Copy(io.Discard, s.worker.Reader)
			return
		}
	}
}

func (s *Session) handle(r reply) {
	plugin := "the callback plugin " + r.Plugin
	if r.Plugin == "" {
		plugin = "a callback plugin"
	}
	for _, secret := range r.Secrets {
		s.options.Register(secret)
	}
	switch r.Op {
	case "output":
		s.options.Print(r.Data, r.Stderr)
	case "variables":
		s.send(Event{"op": "variables", "host": r.Text, "variables": s.options.Variables(r.Text)})
	case "loaded":
		s.loaded.Store(true)
		s.hasStdout.Store(r.Stdout)
		s.lockstep.Store(r.Lockstep)
	case "idle":
		select {
		case s.idle <- struct{}{}:
		default: // nobody waits after a cancellation
		}
	case "warning":
		s.warn(plugin + " " + r.Text)
	case "hang":
		s.warn(fmt.Sprintf("%s was interrupted after %gs in %s, and will not get that call again; to allow more, set HRUN_CALLBACK_TIMEOUT", plugin, r.Limit, r.Text))
	case "altered":
		s.stop(1, fmt.Sprintf("%s has changed %s, which hrun does not support; to run without it, add callback_plugins/%s to HRUN_IGNORE_SETTINGS", plugin, r.Text, r.Plugin))
	case "stop":
		s.stop(r.Status, stopText(plugin, r))
	case "fault":
		s.missed(r)
	case "crash":
		s.crashed(r.Error)
	case "finished":
		s.concluded = true
	case "exit":
		s.exited(plugin, r)
	}
}

// missed warns of an event that the bridge could not pass on. That is no decision of a plugin, so the run goes on.
func (s *Session) missed(r reply) {
	text := fmt.Sprintf("the callback plugins have missed the event %s, because of an error in hrun's bridge: %s", r.Text, r.Error)
	if !s.faults[text] {
		s.faults[text] = true
		s.warn(text)
	}
}

// crashed is like missed for a failure that ends the plugins' process.
func (s *Session) crashed(why string) {
	switch {
	case s.concluded:
	case s.loaded.Load():
		s.hasStdout.Store(false)
		s.warn("the callback plugins get no more calls, because of an error in hrun's bridge: " + why)
	default:
		s.unusable = s.worker.Incompatible("callbacks", why)
	}
	s.concluded = true
}

func (s *Session) exited(plugin string, r reply) {
	switch {
	case r.Killed:
		s.hasStdout.Store(false)
		s.warn(plugin + " hangs and cannot be interrupted, so no callback plugin gets any more calls")
	case r.Status < 0:
		s.stop(128-r.Status, fmt.Sprintf("%s has stopped the run with the signal %d", plugin, -r.Status))
	default:
		s.stop(r.Status, stopText(plugin, r))
	}
}

func stopText(plugin string, r reply) string {
	if r.Text != "" {
		return plugin + " has stopped the run: " + r.Text
	}
	return fmt.Sprintf("%s has stopped the run with the exit code %d", plugin, r.Status)
}

func (s *Session) stop(status int, text string) {
	if s.concluded {
		return
	}
	s.concluded = true
	s.stopped = &StopError{Status: status, Text: text}
	s.options.Stop(s.stopped)
}

func (s *Session) warn(text string) { s.options.Warn(warning.IgnoredPlugin.Label(text)) }

// Lockstep reports whether a plugin may stop the run at a task, so that each task has to wait for the plugins.
func (s *Session) Lockstep() bool { return s.lockstep.Load() }

// HasStdout reports whether a plugin replaces the output. That ends if its process has to be killed.
func (s *Session) HasStdout() bool { return s.hasStdout.Load() }
