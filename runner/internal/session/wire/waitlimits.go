package wire

import (
	"io"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// WaitLimits bounds every wait for a shell that has greeted, except that for a script,
// which has a timeout of its own. The zero value waits forever.
//
// The clock only runs while hrun waits and nothing moves. It starts again whenever the
// host takes more of its program or sends more of an answer, but not for stray output.
type WaitLimits struct {
	Limit time.Duration // for one step, on top of the time that the step was asked to wait

	// Arrived, if not nil, returns once the host has all that was sent, or after the
	// given time. Over a slow link, that is long after it was written.
	Arrived func(within time.Duration)
}

const (
	// Rates in bytes per second that no working host falls below.
	slowestLink, slowestParser = 512, 64 << 10

	// leastArrival lets a transport notice a dead link first, which is worth reconnecting for.
	leastArrival = time.Minute

	// piece is how much of a program, or of the answers to questions, counts as movement.
	piece = 4 << 10
)

// activity records signs of life. It is safe for concurrent use.
type activity struct {
	moves     atomic.Int64
	callbacks atomic.Int64 // in progress; they keep output from being read
}

func (a *activity) moved() { a.moves.Add(1) }

// during calls f, and does not count its time against the host.
func (a *activity) during(f func()) {
	a.callbacks.Add(1)
	defer a.callbacks.Add(-1)
	defer a.moved()
	f()
}

// send writes a program.
func (s *Session) send(program string) error {
	for len(program) > 0 {
		n, err := io.WriteString(s.shell.Stdin, program[:min(len(program), 8*piece)])
		if err != nil {
			return err
		}
		program = program[n:]
		s.activity.moved()
	}
	return nil
}

// wait says what a shell is expected to be doing.
type wait struct {
	unbounded bool          // it runs a script or is starting, which the caller times
	extra     time.Duration // that it may take by design
	doing     string        // for the error; may be empty
}

// receive returns the next part of one output. The error is a [*fault.StalledError].
func (a *answers) receive(from <-chan part, w wait) (p part, open bool, err error) {
	limits, activity := a.session.WaitLimits, &a.session.activity
	if w.unbounded || limits.Limit == 0 {
		p, open = <-from
		return p, open, nil
	}
	limit := limits.Limit + w.extra + time.Duration(a.sent/slowestParser)*time.Second
	// A short silence makes us ask whether the program has arrived. Only then does the
	// limit count.
	timer := time.NewTimer(limits.Limit / 3)
	defer timer.Stop()
	var arrived chan struct{}
	for moves, asked := activity.moves.Load(), false; ; {
		select {
		case p, open = <-from:
			return p, open, nil
		case <-arrived:
			arrived = nil
			timer.Reset(limit)
		case <-timer.C:
			switch now := activity.moves.Load(); {
			case now != moves || activity.callbacks.Load() > 0:
				moves, asked = now, false
				timer.Reset(limits.Limit / 3)
			case asked:
				return part{}, false, &fault.StalledError{Within: limit, Doing: w.doing}
			default:
				asked, arrived = true, a.arrival()
			}
		}
	}
}

// arrival returns a channel that is closed once the host has the program.
func (a *answers) arrival() chan struct{} {
	arrived, within := make(chan struct{}), leastArrival+time.Duration(a.sent/slowestLink)*time.Second
	await := a.session.WaitLimits.Arrived
	go func() {
		defer close(arrived)
		if await != nil {
			await(within)
		}
	}()
	return arrived
}
