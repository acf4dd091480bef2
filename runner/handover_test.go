package runner

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/examples"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/busybox"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner/internal/distributed"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// checkout is the hapx example in a directory of its own, with one request.
type checkout struct {
	*request
	dir string
}

// newCheckout stores the secrets, each with its name and the directory as its value.
func newCheckout(t *testing.T, commandLine, preview bool, stored ...string) checkout {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, examples.Inventories()); err != nil {
		t.Fatal(err)
	}
	for _, name := range stored {
		value := name + dir
		if err := secrets.New(secrets.Beside(dir), false).Set(name, sh.NewSecret(value)); err != nil {
			t.Fatal(err)
		}
	}
	inv, err := inventory.Sources{Extra: []string{"vm.provider=nspawn"}}.Load(filepath.Join(dir, "hapx.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	q, err := New(inv, Options{CommandLine: commandLine}).request(t.Context(), preview)
	if err != nil {
		t.Fatal(err)
	}
	return checkout{q, dir}
}

func (c checkout) digest(t *testing.T) string {
	t.Helper()
	machines, bastion, cluster := &vm.Recipe{}, &busybox.Recipe{}, &hapx.Recipe{}
	for name, r := range map[string]any{"vm": machines, "busybox": bastion, "hapx": cluster} {
		if err := c.inv.Parameters(name, r); err != nil {
			t.Fatal(err)
		}
	}
	j := &Job{request: c.request, recipes: []recipes.Recipe{machines, bastion, cluster}, cleanups: &program.Cleanups{}}
	play, err := j.build(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	sum, err := distributed.Digest(play, nil)
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

func (c checkout) hasStore() bool {
	_, err := os.Stat(filepath.Join(c.dir, ".hrun"))
	return err == nil
}

func inEveryMode(t *testing.T, test func(t *testing.T, commandLine, preview bool)) {
	t.Helper()
	for name, mode := range map[string][2]bool{
		"library prepares": {false, false}, "library previews": {false, true}, "command prepares": {true, false}, "command previews": {true, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, mode[0], mode[1])
		})
	}
}

func TestWorkerBuildsThePlayOfTheClient(t *testing.T) {
	t.Parallel()
	inEveryMode(t, func(t *testing.T, commandLine, preview bool) {
		client, worker := newCheckout(t, commandLine, preview), newCheckout(t, commandLine, preview)
		want := client.digest(t)
		given := client.usedSecrets()
		worker.adoptSecrets(given)
		for name, value := range given {
			if worker.mask.Text(string(value)) != sh.Masked {
				t.Errorf("the worker does not mask %s", name)
			}
		}
		if worker.digest(t) != want {
			t.Error("the worker builds another play")
		}
		if worker.hasStore() || client.hasStore() == preview {
			t.Errorf("the worker has a store: %v; the client: %v", worker.hasStore(), client.hasStore())
		}
		if newCheckout(t, commandLine, preview).digest(t) == want {
			t.Error("the play is the same with other secrets")
		}
	})
}

func TestOnlySecretsOfRecipesAreHandedOver(t *testing.T) {
	t.Parallel()
	inEveryMode(t, func(t *testing.T, commandLine, preview bool) {
		client := newCheckout(t, commandLine, preview, "ssh-ca", "unused", "old")
		_, _ = client.secrets.CA(t.Context(), "ssh-ca") // it is read, valid or not
		client.secrets.ReadAll(t.Context())
		for _, name := range []string{"old", "new"} {
			if _, err := client.playSecrets(t.Context()).Secret(name, 32); err != nil {
				t.Fatal(err)
			}
		}
		if got := slices.Sorted(maps.Keys(client.usedSecrets())); !slices.Equal(got, []string{"new", "old"}) {
			t.Errorf("got %q", got)
		}
	})
}

func TestWorkerCreatesNoSecret(t *testing.T) {
	t.Parallel()
	inEveryMode(t, func(t *testing.T, commandLine, preview bool) {
		worker := newCheckout(t, commandLine, preview, "own", "both")
		worker.adoptSecrets(map[string][]byte{"both": []byte("the client's")})
		source := worker.playSecrets(t.Context())
		for name, want := range map[string]string{"own": worker.dir, "both": "the client's"} {
			if got, err := source.Secret(name, 32); err != nil || !strings.Contains(got.Reveal(), want) {
				t.Errorf("%s: got %q, %v", name, got.Reveal(), err)
			}
		}
		if _, err := source.Secret("late", 32); (err == nil) != preview || err != nil && !strings.Contains(err.Error(), "a worker cannot create") {
			t.Errorf("a new secret: got %v", err)
		}
		if store, ok := source.(*secrets.Store); ok != commandLine || ok && store.Set("late", sh.NewSecret("value")) == nil {
			t.Errorf("recipes get a %T, or can write to it", source)
		}
		if entries, err := secrets.New(secrets.Beside(worker.dir), false).List(); err != nil || len(entries) != 2 {
			t.Errorf("the store has %v, %v", entries, err)
		}
	})
}

func TestWorkerPrefersItsOwnCAForLogins(t *testing.T) {
	t.Parallel()
	key := func(c checkout) []byte {
		signer, err := c.secrets.CA(t.Context(), "ssh-ca")
		if err != nil {
			t.Fatal(err)
		}
		return signer.PublicKey().Marshal()
	}
	client, with, without := newCheckout(t, true, false), newCheckout(t, true, false), newCheckout(t, true, false)
	client.digest(t)
	if _, err := secrets.New(secrets.Beside(with.dir), false).Secret("ssh-ca", 32); err != nil {
		t.Fatal(err)
	}
	with.adoptSecrets(client.usedSecrets())
	without.adoptSecrets(client.usedSecrets())
	if bytes.Equal(key(with), key(client)) || !bytes.Equal(key(without), key(client)) {
		t.Error("a worker signs with the wrong key")
	}
}

func TestLoginPasswordsAreNotHandedOver(t *testing.T) {
	t.Parallel()
	dir := newCheckout(t, true, false, "login", "sudo").dir
	for name, text := range map[string]string{
		"hosts.yaml": "all: {hosts: {web: {ansible_password: {secret: login}, ansible_become: true, ansible_become_password: {secret: sudo}}}}",
		"site.yml":   "- {hosts: all, tasks: [ping: {}]}",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	inv, err := inventory.Load(filepath.Join(dir, "hosts.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	j, err := New(inv, Options{CommandLine: true}).Prepare(t.Context(), playbook.Playbook{Files: []string{filepath.Join(dir, "site.yml")}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := distributed.Digest(j.play, nil); err != nil || len(j.request.usedSecrets()) > 0 {
		t.Errorf("got %q, %v", j.request.usedSecrets(), err)
	}
}
