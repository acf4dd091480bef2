package wire

import (
	"bufio"
	"io"
	"sync"
	"time"
)

// drain is how long the outputs of a shell that has ended are still read.
const drain = 2 * time.Second

// listen reads both outputs until they end. A program that a script has left
// behind may hold them open for ever, so that the end of the shell is one of
// the session, too.
func (s *Session) listen() {
	var reading sync.WaitGroup
	read := func(from io.Reader, to chan<- part) {
		f := &frames{in: bufio.NewReader(from), mark: []byte(s.nonce + " "), moved: s.activity.moved}
		if s.Progress != nil {
			f.line = s.progress
		}
		reading.Go(func() { f.run(to) })
	}
	read(s.shell.Stdout, s.out)
	read(s.shell.Stderr, s.err)
	drained := make(chan struct{})
	go func() {
		reading.Wait()
		close(drained)
	}()
	go func() {
		_ = s.shell.Wait() // for its time only; why is asked for once all is read
		s.exited.Store(true)
		overdue := time.NewTimer(drain)
		defer overdue.Stop()
		select {
		case <-drained:
		case <-overdue.C:
			_ = s.shell.Close()
		}
	}()
}

// Exited reports whether the shell is known to have ended. It is safe for concurrent use.
func (s *Session) Exited() bool { return s.exited.Load() }

// progress gives a line to Progress, unless no script has printed it that the
// shell was asked for.
func (s *Session) progress(after string, line []byte) {
	if b := s.batch.Load(); b != nil {
		if script, ok := b.scripts[after]; ok {
			s.activity.during(func() { s.Progress(script.kind, script.task, string(line)) })
		}
	}
}

func discard(parts <-chan part) {
	for range parts {
	}
}
