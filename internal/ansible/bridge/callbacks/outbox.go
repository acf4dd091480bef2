package callbacks

import (
	"io"
	"sync"
)

// outbox holds the messages that the plugins' process has not read yet, so that no host waits for it.
type outbox struct {
	filled chan struct{} // has room for one signal

	mu    sync.Mutex
	lines []byte
}

func (o *outbox) add(line []byte) {
	o.mu.Lock()
	o.lines = append(o.lines, line...)
	o.mu.Unlock()
	select {
	case o.filled <- struct{}{}:
	default:
	}
}

func (o *outbox) take() []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	lines := o.lines
	o.lines = nil
	return lines
}

// deliver writes the messages until the process has ended.
func (o *outbox) deliver(to io.Writer, ended <-chan struct{}) {
	for {
		select {
		case <-o.filled:
			_, _ = to.Write(o.take()) // the reader notices a process that has died
		case <-ended:
			return
		}
	}
}
