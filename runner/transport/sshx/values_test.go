package sshx_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

func TestKeysAsValues(t *testing.T) {
	w, mine := newWorld(t), newSigner(t)
	t.Setenv("HOME", "")
	w.key = mine.PublicKey()
	private, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	second, err := ssh.NewSignerFromKey(private)
	if err != nil {
		t.Fatal(err)
	}
	s := newServer(t, func(s *server) { w.authorize(s); s.config.AddHostKey(second) })
	w.outside["web:22"] = s.address
	h := inventory.Host{Name: "web"}
	w.dialer.Signers = func(context.Context, inventory.Host) ([]ssh.Signer, error) { return []ssh.Signer{mine}, nil }
	if e := w.fails(t, h); !strings.Contains(e.Hint, "HostKeys") {
		t.Errorf("without a home: %v, hint %q", e, e.Hint)
	}
	pin := func(keys ...ssh.PublicKey) {
		w.dialer.HostKeys = func(context.Context, inventory.Host) ([]ssh.PublicKey, error) { return keys, nil }
	}
	for _, key := range []ssh.Signer{s.hostKey, second} { // the host must show the type that is known
		pin(key.PublicKey())
		w.reaches(t, h)
	}
	h.Connection.HostKeys = inventory.Off
	pin(mine.PublicKey())
	if e := w.fails(t, h); !errors.As(e, new(*transport.HostKeyError)) || !strings.Contains(e.Error(), "expected "+ssh.FingerprintSHA256(mine.PublicKey())) {
		t.Errorf("another key: %v", e)
	}
	pin()
	if e := w.fails(t, h); !strings.Contains(e.Error(), "no host key") {
		t.Errorf("no key: %v", e)
	}
}

func TestOtherKindsAreNotDialled(t *testing.T) {
	w, s := newWorld(t), newServer(t, nil)
	w.outside["web:22"] = s.address
	for _, d := range []transport.Dialer{w.dialer, transport.ByKind{inventory.SSH: w.dialer}} {
		for _, kind := range []inventory.Kind{inventory.Local, "docker"} {
			h := w.host("web")
			h.Connection.Kind = kind
			if _, err := d.Dial(t.Context(), h); !strings.Contains(unreachable(t, err).Error(), string(kind)) || s.connections() > 0 {
				t.Errorf("%T, %s: %v", d, kind, err)
			}
		}
	}
}

func TestBastionsAsInventoriesNameThem(t *testing.T) {
	w, mine, web := newWorld(t), newSigner(t), newServer(t, nil)
	w.key = mine.PublicKey()
	t.Setenv("GATE_PASSWORD", "correct-horse")
	gate := newServer(t, func(s *server) {
		w.authorize(s)
		s.names = func(string) string { return web.address }
		s.config.PasswordCallback = func(_ ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
			if string(password) != "correct-horse" {
				return nil, errors.New("wrong")
			}
			return nil, nil
		}
	})
	w.outside["gate:22"], w.outside["far:2222"] = gate.address, gate.address
	inv, err := inventory.Sources{}.Parse("hosts.yaml", []byte("all: {hosts: {gate: {ansible_password: {env: GATE_PASSWORD}}}}"))
	if err != nil {
		t.Fatal(err)
	}
	w.dialer.Inventory = inv.Host
	w.dialer.HostKeys = func(context.Context, inventory.Host) ([]ssh.PublicKey, error) {
		return []ssh.PublicKey{gate.hostKey.PublicKey(), web.hostKey.PublicKey()}, nil
	}
	w.reaches(t, w.host("web", "gate"))
	w.dialer.Signers = func(_ context.Context, h inventory.Host) ([]ssh.Signer, error) {
		if h.Connection.User == "bob" {
			panic("no key")
		}
		return []ssh.Signer{mine}, nil
	}
	w.reaches(t, w.host("web", "ann@far:2222"))
	if e := w.fails(t, w.host("web", "bob@far:2222")); e.Error() != "via bob@far:2222: panic: no key" {
		t.Errorf("got %v", e)
	}
}
