package sshx_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// The key of a certificate that does not count is tried without it, as by ssh.
// If the host refuses the key, the certificate is named.
func TestLapsedCertificate(t *testing.T) {
	for validity, want := range map[string]string{
		"20260101000000Z:20260301120000Z": "-cert.pub expired on 2026-03-01 12:00:00 UTC",
		"20990101000000Z:20990301120000Z": "-cert.pub is not valid before 2099-01-01 00:00:00 UTC",
		"20990101000000Z:forever":         "-cert.pub is not valid before 2099-01-01 00:00:00 UTC",
	} {
		w := newWorld(t)
		authority, _ := newKeyFile(t)
		keygen(t, "-s", authority, "-I", "tester", "-n", "tester", "-V", validity, w.keyFile+".pub")
		var warnings []string
		w.dialer.Warn = func(warning string) { warnings = append(warnings, warning) }
		w.outside["node:22"] = newServer(t, w.authorize).address
		w.outside["foreign:22"] = newServer(t, func(s *server) {
			s.config.PublicKeyCallback = func(ssh.ConnMetadata, ssh.PublicKey) (*ssh.Permissions, error) { return nil, errors.New("unknown key") }
		}).address
		h := w.host("node")
		if err := w.dialer.Check(h); err != nil || len(warnings) != 1 || !strings.HasPrefix(warnings[0], "the certificate "+w.keyFile+want) {
			t.Errorf("%s: %v, warnings %q", validity, err, warnings)
		}
		w.reaches(t, h)
		err := w.fails(t, w.host("foreign"))
		var lapsed *sshx.CertificateError
		if !errors.As(err, &lapsed) || !strings.Contains(err.Error(), "the certificate "+w.keyFile+want) || err.Hint == "" {
			t.Errorf("%s: got %v (hint: %s)", validity, err, err.Hint)
		}
	}
}

// Where there is another way in, it is taken; where that is refused, the
// certificate is named.
func TestLapsedCertificateBesideOthers(t *testing.T) {
	w := newWorld(t)
	authority, _ := newKeyFile(t)
	keygen(t, "-s", authority, "-I", "tester", "-n", "tester", "-V", "20260101000000Z:20260301120000Z", w.keyFile+".pub")
	w.outside["node:22"] = passwordServer(t, "password").address
	h := w.host("node")
	h.Connection.Password, h.Connection.TrustNew = "right", true
	w.reaches(t, h)
	if err := w.dialer.Check(h); err != nil {
		t.Error(err)
	}
	h.Connection.Password = "wrong"
	err := w.fails(t, h)
	if !strings.Contains(err.Error(), "-cert.pub expired on 2026-03-01 12:00:00 UTC") || !strings.Contains(err.Error(), "unable to authenticate") ||
		!strings.Contains(err.Hint, "get a new certificate") {
		t.Errorf("got %v (hint: %s)", err, err.Hint)
	}
}

// A certificate that does not count is not shown: each key that is refused
// counts against MaxAuthTries.
func TestLapsedCertificateIsNotShown(t *testing.T) {
	w := newWorld(t)
	authority, _ := newKeyFile(t)
	keygen(t, "-s", authority, "-I", "tester", "-n", "tester", "-V", "20260101000000Z:20260301120000Z", w.keyFile+".pub")
	second, public := newKeyFile(t)
	var shown []string
	w.outside["node:22"] = newServer(t, func(s *server) {
		s.config.PublicKeyCallback = func(_ ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
			shown = append(shown, key.Type())
			if !same(key, public) {
				return nil, errors.New("unknown key")
			}
			return nil, nil
		}
	}).address
	h := w.host("node")
	h.Connection.KeyFiles = append(h.Connection.KeyFiles, second)
	w.reaches(t, h)
	if strings.Contains(strings.Join(shown, " "), "cert") {
		t.Errorf("shown: %v", shown)
	}
	w.dialer.Now = func() time.Time { return time.Date(2026, 2, 1, 0, 0, 0, 0, time.UTC) }
	shown = nil
	w.reaches(t, h)
	if shown[0] != ssh.CertAlgoED25519v01 {
		t.Errorf("shown while it counts: %v", shown)
	}
}

// Check does not report what may still be created.
func TestCheckLeavesTheRestToDial(t *testing.T) {
	w := newWorld(t)
	h := w.host("node", "not-in-the-inventory")
	if err := w.dialer.Check(h); err != nil {
		t.Error(err)
	}
	h = w.host("node")
	h.Connection.KeyFiles = []string{"/nonexistent/key"}
	if err := w.dialer.Check(h); err != nil {
		t.Error(err)
	}
}
