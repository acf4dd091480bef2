// Package wire speaks with one shell in batches: many scripts out, many
// results back, one round trip.
//
// Programs go over the shell's standard input, so nothing of them is seen in
// a process list. What comes back is framed by a random nonce on both outputs;
// the framing survives syntax errors, exit, unbalanced quotes, NUL bytes,
// megabytes of output and a closed standard output. It does not survive a
// script that kills the shell itself: the session is then lost.
package wire

import (
	"cmp"
	"crypto/rand"
	"errors"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/runner/transport"
)

// Session is a conversation with one shell. It is not safe for concurrent use,
// but for what says otherwise.
type Session struct {
	Trips int // batches sent

	// Started and Progress, if set before the first batch, are called when a
	// script starts and with each line that it prints while it runs. They may
	// be called from different goroutines, so that a line may come before its
	// start; after the script's result none comes. The probes that guard a
	// chain start, too.
	Started  func(k Kind, task int)
	Progress func(k Kind, task int, line string)

	WaitLimits WaitLimits // if set before the first batch

	shell    *transport.Shell
	activity activity
	nonce    string
	options  Options
	out, err chan part
	once     sync.Once
	exited   atomic.Bool
	batch    atomic.Pointer[Batch] // that is being answered, or nil

	mu      sync.Mutex
	greeted bool
	group   int
	process int
	boot    string

	lock     string    // see [Session.Lock]
	visitors []Visitor // see [Session.Visitors]
	yielded  bool      // see [Session.Yield]
	shortage *Shortage // may be nil
}

// New returns a session over a shell. Nothing is sent before the first batch.
func New(shell *transport.Shell, o Options) *Session {
	nonce := rand.Text()
	return &Session{shell: shell, nonce: nonce, options: o, out: make(chan part), err: make(chan part)}
}

// Group returns the process group of the shell and its children, or 0 until the shell
// has reported it. It is safe for concurrent use.
func (s *Session) Group() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.group
}

// Process returns the process ID of the shell, if [Session.Group] is not 0. It is safe for concurrent use.
func (s *Session) Process() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(s.process, s.group)
}

// Boot returns the boot id of the host (random(4)), or "" as long as the shell
// has not said it. It is safe for concurrent use.
func (s *Session) Boot() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.boot
}

// Greeted reports whether the shell has responded. A session that ended before then ran
// no scripts. It is safe for concurrent use.
func (s *Session) Greeted() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.greeted
}

// Do sends the batch and calls each with every result as it comes. The error
// is a [*LockedError], [ErrOutdated], [ErrNeedsSpare], a [*NoLockError], an [*EndedError], a [*DisorderError] or a
// [*fault.StalledError]; the session is then over. Without an error, each script that
// the batch runs has had one result, in the order of the batch.
func (s *Session) Do(b *Batch, each func(Result)) error {
	program := b.program()
	s.once.Do(s.listen)
	if s.Trips == 0 {
		program = s.options.program(s.nonce, time.Now()) + program
	}
	relocks := s.yielded && !b.unlocked
	if relocks {
		s.yielded = false
		program = s.options.takeLock() + program
	}
	if s.options.OneShot {
		program += oneShotEnd
	}
	s.Trips++
	s.batch.Store(b)
	defer s.batch.Store(nil)
	wrote := make(chan error, 1)
	go func() { wrote <- s.send(program) }()
	a := answers{session: s, each: each, room: maxBatch, sent: len(program)}
	if s.Trips == 1 {
		if err := a.opening(s.options); err != nil {
			return err
		}
	}
	if relocks {
		if err := a.lock(s.options); err != nil {
			return err
		}
	}
	if err := a.to(b); err != nil {
		return err
	}
	select {
	case err := <-wrote:
		if err != nil {
			return &EndedError{Err: err, Stood: s.Greeted()}
		}
		return nil
	case <-time.After(unread): // it cannot know yet what it was asked
		return &DisorderError{"done"}
	}
}

// unread is how long a program may still be on its way once its end is answered.
const unread = 30 * time.Second

func (s *Session) hello(self []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.greeted = true
	if len(self) > 1 {
		s.boot = self[1]
	}
	if len(self) > 0 {
		group, process, _ := strings.Cut(self[0], "/")
		s.process, _ = strconv.Atoi(process)
		if n, err := strconv.Atoi(group); err == nil && n > 1 {
			s.group = n
		} // otherwise there is none to end; the connection's end has to do
	}
}

// ended drains the output so that the shell can exit, and returns the reason it did.
func (s *Session) ended(stdout, stderr []byte) error {
	go discard(s.out)
	overdue := time.AfterFunc(5*drain, func() { _ = s.shell.Close() })
	defer overdue.Stop()
	for p := range s.err { // the tail, and what came before marks that never had a match
		stderr = lastOf(append(stderr, p.body...))
	}
	err := s.shell.Wait()
	var become *transport.BecomeError
	if errors.As(err, &become) {
		return &EndedError{Err: err, Stood: s.Greeted()}
	}
	return &EndedError{Err: err, Stood: s.Greeted(), Stdout: string(stdout), Stderr: string(stderr)}
}

// Finish lets an idle shell exit, waits for that no longer than the limit, and closes it. Unlike a
// hangup, this spares the programs that its scripts have left running.
func (s *Session) Finish(limit time.Duration) {
	go discard(s.out)
	go discard(s.err)
	overdue := time.AfterFunc(limit, func() { _ = s.shell.Close() })
	defer overdue.Stop()
	_ = s.shell.Stdin.Close()
	_ = s.shell.Wait()
	_ = s.shell.Close()
}

// Close ends the shell and the goroutines that read from it.
func (s *Session) Close() error {
	go discard(s.out)
	go discard(s.err)
	s.once.Do(func() { close(s.out); close(s.err) }) // there is no reader yet
	return s.shell.Close()
}
