package sshx_test

import (
	"errors"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// refuse is the answer to every password.
func refuse(ssh.ConnMetadata, []byte) (*ssh.Permissions, error) { return nil, errors.New("refused") }

// TestBusyServerIsRetried hangs up on the first callers, as sshd does beyond
// MaxStartups: directly, and behind a bastion.
func TestBusyServerIsRetried(t *testing.T) {
	w := newWorld(t)
	node := newServer(t, func(s *server) {
		w.authorize(s)
		s.drop = 3
	})
	bastion := newServer(t, func(s *server) {
		w.authorize(s)
		s.names = func(string) string { return node.address }
		s.drop = 2
	})
	w.outside["bastion:22"] = bastion.address
	w.host("bastion")
	w.reaches(t, w.host("node", "bastion"))
	if n := bastion.connections(); n != 3 {
		t.Errorf("the bastion was dialled %d times, want 3", n)
	}
	if n := node.connections(); n != 4 {
		t.Errorf("the host was dialled %d times, want 4", n)
	}
}

// TestRefusedLoginIsNotTriedAgain: that could lock an account.
func TestRefusedLoginIsNotTriedAgain(t *testing.T) {
	w := newWorld(t)
	s := newServer(t, func(s *server) { s.config.PublicKeyCallback = nil; s.config.PasswordCallback = refuse })
	w.outside["node:22"] = s.address
	w.fails(t, w.host("node"))
	if n := s.connections(); n != 1 {
		t.Errorf("dialled %d times, want once", n)
	}
}

// TestConcurrentHandshakesAreLimited counts how many are under way with one sshd.
func TestConcurrentHandshakesAreLimited(t *testing.T) {
	w := newWorld(t)
	s := newServer(t, w.authorize)
	w.outside["node:22"] = s.address
	hosts := w.crowd(30, "")
	for i := range hosts {
		hosts[i].Connection.Via = nil
		hosts[i].Connection.Address = "node"
	}
	_, errs := w.dialAll(t, hosts)
	for _, err := range errs {
		if err != nil {
			t.Error(err)
		}
	}
	if n := s.busiest(); n > 8 || n < 2 {
		t.Errorf("%d handshakes at once, want at most 8 and more than one", n)
	}
}

// An sshd with a low MaxStartups is given fewer handshakes at once.
func TestFewerHandshakesWithABusyServer(t *testing.T) {
	w := newWorld(t)
	s := newServer(t, func(s *server) {
		w.authorize(s)
		s.most = 2
	})
	w.outside["node:22"] = s.address
	hosts := w.crowd(40, "")
	for i := range hosts {
		hosts[i].Connection.Via = nil
		hosts[i].Connection.Address = "node"
	}
	_, errs := w.dialAll(t, hosts)
	for _, err := range errs {
		if err != nil {
			t.Error(err)
		}
	}
}

// The limit drops to the number that sshd has accepted, so that a low MaxStartups does not serialize
// the logins.
func TestHandshakesAfterRefusals(t *testing.T) {
	for refused, want := range map[int]int{0: 8, 1: 7, 6: 2, 8: 1} {
		if got, err := sshx.HandshakesAfter(t.Context(), refused); err != nil || got != want {
			t.Errorf("%d refused: %d at once, %v, want %d", refused, got, err, want)
		}
	}
}

// TestShellDoesNotWait: the request to start it wants no answer.
func TestShellDoesNotWait(t *testing.T) {
	w := newWorld(t)
	s := newServer(t, w.authorize)
	w.outside["node:22"] = s.address
	w.reaches(t, w.host("node"))
	if s.answered != 0 || len(s.commands) != 1 || s.commands[0] != "sh" {
		t.Errorf("%d of the commands %q wanted an answer", s.answered, s.commands)
	}
}

// An sshd that penalizes an address hangs up just as a busy one does.
func TestHostThatKeepsHangingUpHasAHint(t *testing.T) {
	w := newWorld(t)
	s := newServer(t, func(s *server) { s.drop = 1000 })
	w.outside["node:22"] = s.address
	err := w.fails(t, w.host("node"))
	for _, want := range []string{"PerSourcePenalties", "wait", "PerSourcePenaltyExemptList", "MaxStartups"} {
		if !strings.Contains(err.Hint, want) {
			t.Errorf("%s is not in the hint: %s", want, err.Hint)
		}
	}
}
