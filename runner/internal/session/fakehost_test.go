package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// fakeHost is a transport to one host in memory. It logs what happens there, and numbers its shells from 1.
type fakeHost struct {
	// The next calls fail with these errors, in turn; nil succeeds.
	dialErrors, shellErrors, uploadErrors []error

	onDial     func(context.Context, inventory.Host) error // may be nil
	refuses    map[string]error                            // by become method
	route      time.Duration                               // see [transport.Route]
	arrival    time.Duration                               // until the host has what was sent
	unshared   bool                                        // other users need a login of their own
	boot       string
	locks      []reply       // to the next attempts at the lock, which is free after them
	hangsAt    string        // a shell stops for good at a line with this text
	exitsAt    string        // or exits there
	unkillable bool          // stop_script has no effect
	installing time.Duration // how long a patient stop_script waits
	diskFull   int           // how many more attempts to record a pending handler fail
	misnames   bool          // it reports another file than that of an upload

	mu     sync.Mutex
	logins int // counts the changes to what a login gets
	log    []string
	shells []*fakeShell
	open   int // connections and shells
	files  []string
}

// reply is how a script ends.
type reply struct {
	status         int
	stdout, stderr string
}

func (h *fakeHost) update(f func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f()
}

func (h *fakeHost) note(words ...any) {
	h.update(func() { h.log = append(h.log, strings.TrimSpace(fmt.Sprintln(words...))) })
}

// next removes the first item of a queue. It returns the zero value if there is none.
func next[T any](h *fakeHost, queue *[]T) (item T) {
	h.update(func() {
		if len(*queue) > 0 {
			item, *queue = (*queue)[0], (*queue)[1:]
		}
	})
	return item
}

// errHangs makes a call wait for the end of its context, and errPanics makes it panic.
var errHangs, errPanics = errors.New("hangs"), errors.New("a bug in the transport")

func (h *fakeHost) fail(ctx context.Context, queue *[]error) error {
	err := next(h, queue)
	switch err {
	case errHangs:
		<-ctx.Done()
		return context.Cause(ctx)
	case errPanics:
		panic(err)
	}
	return err
}

func (h *fakeHost) Route(context.Context, inventory.Host) transport.Route {
	return transport.Route{Timeout: h.route}
}

func (h *fakeHost) Dial(ctx context.Context, in inventory.Host) (transport.Conn, error) {
	h.note("dial")
	err := h.fail(ctx, &h.dialErrors)
	if err == nil && h.onDial != nil {
		err = h.onDial(ctx, in)
	}
	if err != nil {
		return nil, err
	}
	return h.newConn(context.Background(), in.Connection.Become, true), nil
}

func (h *fakeHost) newConn(parent context.Context, become inventory.Become, dialed bool) *fakeConn {
	ctx, cancel := context.WithCancel(parent)
	h.update(func() { h.open++ })
	return &fakeConn{host: h, ctx: ctx, become: become, close: sync.OnceFunc(func() {
		if dialed {
			h.note("hang up")
		}
		h.update(func() { h.open-- })
		cancel()
	})}
}

type fakeConn struct {
	host   *fakeHost
	ctx    context.Context
	become inventory.Become
	close  func()
}

func (c *fakeConn) Shell(ctx context.Context) (*transport.Shell, error) {
	if c.become.Enabled {
		time.Sleep(time.Duration(1+len(c.become.User)) * time.Millisecond) // so that shells start in a fixed order
		method := cmp.Or(c.become.Method, "sudo")
		c.host.note(method, c.become.User, c.become.Flags)
		if err := c.host.refuses[method]; err != nil {
			return nil, err
		}
	}
	if err := c.host.fail(ctx, &c.host.shellErrors); err != nil {
		return nil, err
	}
	return startShell(c), nil
}

func (c *fakeConn) Upload(ctx context.Context, body io.Reader) (string, error) {
	if err := c.host.fail(ctx, &c.host.uploadErrors); err != nil {
		return "", err
	}
	content, err := io.ReadAll(body)
	if err != nil {
		return "", err
	}
	c.host.note("sftp")
	c.host.files = append(c.host.files, string(content))
	return fmt.Sprint("/sftp/", len(c.host.files)), nil
}

func (c *fakeConn) Becoming(b inventory.Become) transport.Conn {
	if c.host.unshared {
		return nil
	}
	return c.host.newConn(c.ctx, b, false)
}

func (c *fakeConn) Arrived() { time.Sleep(c.host.arrival) }

func (c *fakeConn) Close() error {
	c.close()
	return nil
}
