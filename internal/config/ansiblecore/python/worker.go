package python

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"time"
)

// Worker is a fork of the server. Each message to or from it is a line of JSON.
type Worker struct {
	Messages *net.UnixConn
	Reader   *bufio.Reader // of Messages

	server *server
	life   *os.File // closing it kills the worker, and what that has started
}

// Close ends the worker.
func (w *Worker) Close() {
	w.Messages.Close()
	w.life.Close()
	w.server.mu.Lock()
	defer w.server.mu.Unlock()
	delete(w.server.workers, w)
}

// Abort kills the worker in the middle of a request.
func (w *Worker) Abort() {
	w.server.retire()
	w.Close()
}

// Usable reports whether the worker, if it is idle, can take another request.
func (w *Worker) Usable() bool {
	w.server.mu.Lock()
	defer w.server.mu.Unlock()
	return w.server.workers[w] && w.server.usable()
}

// Died returns the error for a worker that has stopped answering.
func (w *Worker) Died() error {
	return errors.New("the bridge to ansible-core has ended unexpectedly" + w.server.stderr.lastLine())
}

// Exchange sends a message, and decodes the next one into reply. If that takes longer than a limit
// other than 0, it kills the worker and returns [os.ErrDeadlineExceeded].
func (w *Worker) Exchange(message, reply any, limit time.Duration) error {
	line, err := json.Marshal(message)
	if err != nil {
		return err
	}
	var deadline time.Time
	if limit > 0 {
		deadline = time.Now().Add(limit)
	}
	_ = w.Messages.SetDeadline(deadline) // the write fails too
	_, err = w.Messages.Write(append(line, '\n'))
	if err == nil {
		line, err = w.Reader.ReadBytes('\n')
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		w.Abort()
		return os.ErrDeadlineExceeded
	}
	if err != nil {
		return w.Died()
	}
	err = json.Unmarshal(line, reply)
	if err != nil {
		return fmt.Errorf("the plugin has returned something that is not JSON: %w", err)
	}
	return nil
}
