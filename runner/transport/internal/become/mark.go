package become

import (
	"bytes"
	"io"
	"sync"
)

// stage says how far a login has progressed.
type stage byte

const (
	unanswered stage = 0   // nothing that was sent has been run
	asking     stage = 'a' // the method's program, such as sudo, is running
	ready      stage = 'r' // the shell is running
	replaced   stage = 'x' // another user's shell is running instead
)

// maxNoise limits the output kept from before the shell starts, in bytes.
const maxNoise = 16 << 10

// markReader takes the marks out of a stream. What a login shell prints before
// the last of them passes through unchanged.
type markReader struct {
	from   io.Reader
	prefix []byte // of a mark; a stage and the end of the line follow

	mu    sync.Mutex
	at    stage
	asked bool // the mark of asking has passed

	held []byte // read, not yet handed out
	err  error  // how the stream ended
}

func (r *markReader) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	for {
		if n := r.free(); n > 0 {
			n = copy(p, r.held[:n])
			r.held = r.held[n:]
			return n, nil
		}
		if r.err != nil {
			return 0, r.err
		}
		if r.settled() {
			return r.from.Read(p)
		}
		r.fill()
	}
}

// await reads until the login has settled, and keeps no more than the end
// of what it reads. While it is up to the method's program, filter may shorten that.
func (r *markReader) await(filter func([]byte) []byte) {
	for !r.settled() && r.err == nil {
		r.fill()
		if r.stage() == asking {
			r.held = filter(r.held)
		}
		if len(r.held) > 2*maxNoise {
			r.held = append(r.held[:0], r.held[len(r.held)-maxNoise:]...)
		}
	}
}

// stage returns the last mark that has passed.
func (r *markReader) stage() stage {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.at
}

// needed reports whether the method's program was started.
func (r *markReader) needed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.asked
}

// settled reports whether no further mark will come.
func (r *markReader) settled() bool { return r.stage() == ready || r.stage() == replaced }

// fill reads once more, and takes out the marks that are complete.
func (r *markReader) fill() {
	chunk := make([]byte, 4096)
	n, err := r.from.Read(chunk)
	r.held = append(r.held, chunk[:n]...)
	r.err = err
	for !r.settled() {
		i := bytes.Index(r.held, r.prefix)
		end := i + len(r.prefix) + 2
		if i < 0 || end > len(r.held) {
			return
		}
		r.mu.Lock()
		r.at = stage(r.held[end-2])
		r.asked = r.asked || r.at == asking
		r.mu.Unlock()
		r.held = append(r.held[:i:i], r.held[end:]...)
	}
}

// free is how many held bytes cannot be the beginning of a mark.
func (r *markReader) free() int {
	if r.settled() || r.err != nil {
		return len(r.held)
	}
	for i := max(0, len(r.held)-len(r.prefix)-1); i < len(r.held); i++ {
		if bytes.HasPrefix(r.prefix, r.held[i:]) || bytes.HasPrefix(r.held[i:], r.prefix) {
			return i
		}
	}
	return len(r.held)
}
