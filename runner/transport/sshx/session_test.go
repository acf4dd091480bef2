package sshx_test

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// node is a connection to a real sshd with these lines in its configuration.
func (w *world) node(t *testing.T, lines ...string) (transport.Conn, *sshd) {
	t.Helper()
	hostKey, _ := newKeyFile(t)
	d := newSSHD(t, hostKey, append(lines, "AuthorizedKeysFile "+authorizedKeys(t, w.key))...)
	w.admit(t, "node:22", d)
	node := w.host("node")
	node.Connection.User = d.user
	conn, err := w.dial(t, node)
	if err != nil {
		t.Fatal(err)
	}
	return conn, d
}

// speaks has a shell answer.
func speaks(t *testing.T, s *transport.Shell, word string) {
	t.Helper()
	answer := make([]byte, len(word)+1)
	if _, err := fmt.Fprintln(s.Stdin, "echo "+word); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadFull(s.Stdout, answer); err != nil || string(answer) != word+"\n" {
		t.Fatalf("got %q, %v", answer, err)
	}
}

// Where the sshd grants one session a connection, others have connections of
// their own, which end with the first.
func TestMoreSessionsThanTheHostGrants(t *testing.T) {
	w := newWorld(t)
	conn, _ := w.node(t, "MaxSessions 1")
	var shells []*transport.Shell
	for i := range 3 {
		s, err := conn.Shell(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		speaks(t, s, fmt.Sprint("shell", i))
		shells = append(shells, s)
	}
	path, err := conn.Upload(t.Context(), strings.NewReader("body"))
	if err != nil {
		t.Fatal(err)
	}
	defer os.Remove(path)
	if body, err := os.ReadFile(path); err != nil || string(body) != "body" {
		t.Errorf("uploaded %q, %v", body, err)
	}
	for i, s := range shells {
		speaks(t, s, fmt.Sprint("still", i))
	}
	_ = conn.Close()
	for _, s := range shells {
		if err := s.Wait(); err == nil || errors.As(err, new(*transport.ExitError)) {
			t.Errorf("after the end: %v", err)
		}
	}
}

func TestSessionsBeyondTheLimitShareLogins(t *testing.T) {
	w := newWorld(t)
	conn, d := w.node(t, "MaxSessions 3")
	open := func() {
		if s, err := conn.Shell(t.Context()); err != nil {
			t.Error(err)
		} else {
			speaks(t, s, "here")
		}
	}
	open()
	var all sync.WaitGroup
	for range 8 {
		all.Go(open)
	}
	all.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	if n := strings.Count(d.log.String(), "Accepted publickey"); n > 3 {
		t.Errorf("%d logins for 9 sessions", n)
	}
}

// An sshd that grants no session at all is not dialled again, and the setting
// is named.
func TestHostThatGrantsNoSession(t *testing.T) {
	w := newWorld(t)
	conn, _ := w.node(t, "MaxSessions 0")
	_, err := conn.Shell(t.Context())
	var hinter interface{ Hint() string }
	if !errors.As(err, &hinter) || !strings.Contains(hinter.Hint(), "MaxSessions") {
		t.Errorf("got %v", err)
	}
}

// An SFTP server that says nothing is given up, and the connection stands.
func TestUploadThatStandsStill(t *testing.T) {
	w := newWorld(t)
	const limit = 300 * time.Millisecond
	sshx.GiveUpUploadsAfter(w.dialer, limit)
	hostKey, _ := newKeyFile(t)
	d := newSSHD(t, hostKey, "AuthorizedKeysFile "+authorizedKeys(t, w.key))
	d.offers(t, "Subsystem sftp sed d")
	w.admit(t, "node:22", d)
	node := w.host("node")
	node.Connection.User = d.user
	conn, err := w.dial(t, node)
	if err != nil {
		t.Fatal(err)
	}
	_, err = conn.Upload(t.Context(), strings.NewReader("body"))
	if err == nil || errors.Is(err, transport.ErrNoSFTP) || !strings.Contains(err.Error(), "accepted no data for "+limit.String()) {
		t.Errorf("got %v", err)
	}
	s, err := conn.Shell(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	speaks(t, s, "here")
}
