package clitest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/runner"
	jsonreport "github.com/hrun-dev/hrun/runner/report/ndjson"
	"github.com/hrun-dev/hrun/runner/transport/pool"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// site is an inventory with a local host and one behind a bastion, for the real sshd.
type site struct{ dir, path string }

func newSite(t *testing.T) site {
	dir := t.TempDir()
	t.Setenv("HOME", dir)
	t.Setenv("SSH_AUTH_SOCK", "")
	t.Setenv("DB_PASSWORD", "correct-horse")
	store := secrets.New(secrets.Beside(dir), false)
	ca, err := sshca.Kept(store, "ssh-ca")
	if err := errors.Join(err, store.Set("token", sh.NewSecret("battery-staple"))); err != nil {
		t.Fatal(err)
	}
	s := site{dir, dir + "/hosts.yaml"}
	text := fmt.Sprintf(`all:
  children:
    work:
      hosts:
        here: {ansible_connection: local}
        node: {hrun_via: gate, hrun_state: %[1]s/node}
  hosts:
    gate: {}
  vars:
    ansible_host: 127.0.0.1
    ansible_port: %[2]d
    hrun_ssh_ca: ssh-ca
    hrun_state: %[1]s/state
    toy:
      group: work
      dir: %[1]s/out
      warn: split-brain is possible
      files: [{name: a, text: {env: DB_PASSWORD}}, {name: b, text: {secret: token}}]
`, dir, listen(t, ca.PublicKey()))
	if err := os.WriteFile(s.path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return s
}

// reset undoes what a run has left, and returns a place for the next one's events.
func (s site) reset(t *testing.T) *bytes.Buffer {
	if err := errors.Join(os.RemoveAll(s.dir+"/.ssh"), os.RemoveAll(s.dir+"/out"), os.Mkdir(s.dir+"/out", 0o700)); err != nil {
		t.Fatal(err)
	}
	return new(bytes.Buffer)
}

// configuredToy is the toy with its parameters from the inventory.
type configuredToy struct{}

func (configuredToy) Build(p *recipes.Play) error {
	recipe := defaults
	if err := p.Inventory.Parameters("toy", &recipe); err != nil {
		return err
	}
	return recipe.Build(p)
}

func withoutTimes(events *bytes.Buffer) []string {
	return slices.Sorted(strings.Lines(regexp.MustCompile(`"time":"[^"]*"|_ms":\d+`).ReplaceAllString(events.String(), "")))
}

func TestCommandAndLibraryAgree(t *testing.T) {
	s := newSite(t)
	for _, c := range []struct {
		name, limit, extra string
		check              bool
		status             int
		err                any // a target for errors.As
		want               []string
	}{
		{name: "check", check: true, want: []string{`"want":"(secret)\n"`, "split-brain", `"host":"here"`, `"host_key","host":"gate"`}},
		{name: "apply", limit: "node", want: []string{`"hosts":{"node":{"ok":0,"planned":0,"changed":2`}},
		{name: "failed task", limit: "here", extra: "toy.dir=/nonexistent", status: 2, err: new(*runner.TaskError), want: []string{`"failed":1`}},
		{name: "missing SSH CA", check: true, extra: "hrun_ssh_ca=my-ca", status: 4, err: new(*sshx.AuthorityError), want: []string{"there is no secret"}},
		{name: "mistyped limit", limit: "typo", status: 5, err: new(*inventory.NoMatchError)},
		{name: "limit outside the play", limit: "gate", status: 5, err: new(*runner.NoHostError)},
		{name: "no consent", extra: "toy.confirm=destroys", status: 64, err: new(*runner.ConsentError)},
	} {
		t.Run(c.name, func(t *testing.T) {
			command := s.reset(t)
			p := cli.Program{
				Args:  []string{"apply", "toy", "-i", s.path, "-o", "json", "-l", c.limit, "-e", c.extra, fmt.Sprint("--check=", c.check)},
				Stdin: strings.NewReader(""), Stdout: command, Stderr: t.Output(), Recipes: []cli.Recipe{cli.Of("toy", "", defaults)},
			}
			if status := p.Run(t.Context()); status != c.status {
				t.Errorf("the command exits with %d, want %d", status, c.status)
			}

			library := s.reset(t)
			inv, err := inventory.Load(s.path)
			if err == nil {
				inv, err = inv.WithExtra(c.extra)
			}
			if err != nil {
				t.Fatal(err)
			}
			client := runner.New(inv, runner.Options{Limit: c.limit, Reporter: jsonreport.New(library)})
			run := client.Apply
			if c.check {
				run = client.Check
			}
			if _, err := run(t.Context(), configuredToy{}); c.err == nil && err != nil || c.err != nil && !errors.As(err, c.err) {
				t.Errorf("the library returns %v, want %T", err, c.err)
			}

			if d := cmp.Diff(withoutTimes(command), withoutTimes(library)); d != "" {
				t.Errorf("-command +library\n%s", d)
			}
			for _, want := range c.want {
				if !strings.Contains(library.String(), want) {
					t.Errorf("%s is not in\n%s", want, library)
				}
			}
			if regexp.MustCompile("correct-horse|battery-staple").Match(library.Bytes()) {
				t.Errorf("a secret is in\n%s", library)
			}
			if stored, _ := secrets.New(secrets.Beside(s.dir), false).List(); len(stored) != 2 {
				t.Errorf("the store has %v", stored)
			}
		})
	}
}

// A program's own inventory, secrets and options reach the client: with a pool, three runs
// share one login to the real sshd, and each gets the host's lock.
func TestProgramWithAPool(t *testing.T) {
	s := newSite(t)
	var connections pool.Pool
	defer connections.Close()
	var logins atomic.Int32
	for range 3 {
		out := s.reset(t)
		p := cli.Program{
			Args: []string{"apply", "toy", "-l", "node"}, Stdout: out, Stderr: out, Recipes: []cli.Recipe{cli.Of("toy", "", defaults)},
			Inventory: func(context.Context) (*inventory.Inventory, error) { return inventory.Load(s.path) },
			Secrets:   secrets.New(secrets.Beside(s.dir), false),
			Configure: func(o *runner.Options) {
				o.Pool = &connections
				o.Signers = func(context.Context, inventory.Host) ([]ssh.Signer, error) { logins.Add(1); return nil, nil }
			},
		}
		if status := p.Run(t.Context()); status != 0 || !strings.Contains(out.String(), "changed=2") {
			t.Fatalf("status %d\n%s", status, out)
		}
	}
	if logins.Load() != 2 {
		t.Errorf("%d logins, want one to the bastion and one to the host", logins.Load())
	}
}

func TestPoolServesTheRunAfterATimeout(t *testing.T) {
	inv, err := inventory.Load(newSite(t).path)
	if err != nil {
		t.Fatal(err)
	}
	var connections pool.Pool
	defer connections.Close()
	hasty := runner.New(inv, runner.Options{Pool: &connections, TaskTimeout: 50 * time.Millisecond})
	if _, err := hasty.Exec(t.Context(), "gate", "sleep 60"); !errors.As(err, new(*runner.TimeoutError)) {
		t.Errorf("got %v", err)
	}
	results, err := runner.New(inv, runner.Options{Pool: &connections}).Exec(t.Context(), "gate", "echo again")
	if err != nil || results["gate"].Stdout != "again\n" {
		t.Errorf("got %v, %v", results, err)
	}
}
