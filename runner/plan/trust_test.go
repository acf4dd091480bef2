package plan

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// savedPlan is a plan next to its inventory and its secret store.
type savedPlan struct {
	file, hosts string
	store       *secrets.Store
}

func savePlan(t *testing.T, signed bool, extra ...string) savedPlan {
	t.Helper()
	dir := t.TempDir()
	s := savedPlan{filepath.Join(dir, "plan"), filepath.Join(dir, "hosts.ini"), secrets.New(secrets.Beside(dir), false)}
	var key sh.Secret
	if signed {
		key = s.createKey(t)
	}
	p := Plan{Recipes: []string{"site"}, Inventory: []string{s.hosts}, Extra: extra}
	if err := errors.Join(os.WriteFile(s.hosts, []byte("web1\n"), 0o600), p.WriteSigned(s.file, key)); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s savedPlan) createKey(t *testing.T) sh.Secret {
	t.Helper()
	key, err := s.store.Create(t.Context(), KeyName, 32)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func (s savedPlan) read(t *testing.T) (Plan, Signature) {
	t.Helper()
	p, signature, err := ReadSigned(s.file)
	if err != nil {
		t.Fatal(err)
	}
	return p, signature
}

func TestTrust(t *testing.T) {
	program := func(t *testing.T, s savedPlan) {
		text := "#!/bin/sh\necho '{\"all\": {\"hosts\": [\"web1\"]}, \"_meta\": {\"hostvars\": {}}}'\n"
		if err := errors.Join(os.WriteFile(s.hosts, []byte(text), 0o600), os.Chmod(s.hosts, 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	alter := func(t *testing.T, s savedPlan) {
		text, err := os.ReadFile(s.file)
		if err := errors.Join(err, os.WriteFile(s.file, []byte(strings.Replace(string(text), "site", "else", 1)), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name           string
		signed, own    bool
		format         int
		extra          string
		then           func(*testing.T, savedPlan)
		rejected, warn string
	}{
		{name: "signed", signed: true},
		{name: "altered", signed: true, then: alter, rejected: "was altered"},
		{name: "altered, own inputs", signed: true, own: true, then: alter, rejected: "was altered"},
		{name: "format 2, unsigned", format: 2, rejected: "is not signed"},
		{name: "later format, unsigned", format: Format + 1, rejected: "is not signed"},
		{name: "unsigned, own inputs", own: true, warn: "cannot verify"},
		{name: "format 1", format: 1, warn: "earlier version"},
		{name: "format 1, key exists", format: 1, then: func(t *testing.T, s savedPlan) { s.createKey(t) }, rejected: "although its inventory has"},
		{name: "format 1 runs a program", format: 1, then: program, warn: "earlier version", rejected: "may not run programs"},
		{name: "format 1 reroutes", format: 1, extra: "ansible_connection=local", warn: "earlier version", rejected: "sets ansible_connection"},
		{name: "own program", signed: true, own: true, then: program},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := savePlan(t, c.signed, strings.Fields(c.extra)...)
			if c.then != nil {
				c.then(t, s)
			}
			p, signature := s.read(t)
			if c.format != 0 {
				p.Format = c.format
			}
			var warned string
			trust := Trust{Warn: func(message string) { warned += message }}
			if c.own {
				trust.Secrets, trust.OwnInventory, trust.OwnVariables = s.store, true, true
			}
			inv, err := trust.Load(t.Context(), p, signature, func(ctx context.Context) (*inventory.Inventory, error) {
				return inventory.Sources{Context: ctx, Extra: p.Extra}.Load(p.Inventory...)
			})
			switch e, untrusted := errors.AsType[*UntrustedError](err); {
			case c.rejected == "" && (err != nil || len(inv.Hosts()) != 1):
				t.Errorf("not accepted: %v", err)
			case c.rejected != "" && (!untrusted || !strings.Contains(e.Why, c.rejected)):
				t.Errorf("got %v, want %q", err, c.rejected)
			}
			if !strings.Contains(warned, c.warn) || c.warn == "" && warned != "" {
				t.Errorf("warned %q, want %q", warned, c.warn)
			}
		})
	}
}

func TestPlanCannotChooseTheKeyForAnotherInventory(t *testing.T) {
	p, signature := savePlan(t, true).read(t)
	_, err := Trust{OwnInventory: true}.Load(t.Context(), p, signature, nil)
	if err == nil || !strings.Contains(err.Error(), "requires Secrets") {
		t.Errorf("got %v", err)
	}
}

// A key beside an inventory that only a plan names may have been put there for it.
func TestFilesOfAnotherUser(t *testing.T) {
	s := savePlan(t, false)
	p, signature := s.read(t)
	p.Format, p.Inventory = 1, append([]string{"web1,web2"}, p.Inventory...)
	rejects := func(want string) {
		t.Helper()
		_, err := Trust{}.verify(t.Context(), p, signature, func(uint32) bool { return false })
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	rejects("its inventory belongs to another user")
	s.createKey(t)
	rejects("of the plan's inventory belongs to another user")
	key := filepath.Join(secrets.Beside(filepath.Dir(s.hosts)), KeyName)
	if err := os.Rename(key, key+".age"); err != nil {
		t.Fatal(err)
	}
	rejects("of the plan's inventory belongs to another user")
}
