//go:build lab

// Package logins_test tries the ways into a host and into its accounts, with the real programs.
package logins_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// site is an inventory with the host "box".
type site struct {
	*testing.T
	inv     *inventory.Inventory
	options runner.Options
}

func newSite(t *testing.T, vars string) site {
	t.Helper()
	inv, err := inventory.Load(write(t, "hosts", "box "+vars+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	return site{T: t, inv: inv, options: runner.Options{DialTimeout: time.Minute}}
}

func write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func (s site) exec(script sh.Script) (string, error) {
	results, err := runner.New(s.inv, s.options).Exec(s.Context(), "box", script)
	return strings.Join(strings.Fields(results["box"].Stdout+results["box"].Stderr), " "), err
}

func (s site) prints(script sh.Script, want string) {
	s.Helper()
	if got, err := s.exec(script); got != want || err != nil {
		s.Errorf("%s: %q, %v; want %q", script, got, err, want)
	}
}

func (s site) refuses(want string) {
	s.Helper()
	if _, err := s.exec("true"); err == nil || !strings.Contains(err.Error(), want) {
		s.Errorf("the error is %v, want one with %q", err, want)
	}
}

func playOf(t *testing.T, body string) string {
	return write(t, "site.yml", "- hosts: all\n  gather_facts: false"+strings.ReplaceAll(body, "\n", "\n  ")+"\n")
}

// try applies one play, and calls after with the title of each finished task.
func (s site) try(ctx context.Context, body string, after func(task string)) error {
	o := s.options
	o.CommandLine = true
	o.Reporter = report.Func(func(e report.Event) {
		if e.Kind == report.Task && after != nil {
			after(e.Task)
		}
		if e.Err != nil {
			s.Log(e.Task, e.Err, e.Stderr)
		}
	})
	_, err := runner.New(s.inv, o).Apply(ctx, playbook.Playbook{Files: []string{playOf(s.T, body)}})
	return err
}

func (s site) apply(body string) {
	s.Helper()
	if err := s.try(s.Context(), body, nil); err != nil {
		s.Fatal(err)
	}
}

func (s site) fails(body, want string) {
	s.Helper()
	if err := s.try(s.Context(), body, nil); err == nil || !strings.Contains(err.Error(), want) {
		s.Errorf("the error is %v, want one with %q", err, want)
	}
}

// orders are tasks that notify a handler in one account, and may then fail.
var orders = []string{
	"- {copy: {content: x, dest: /tmp/w/%d}, notify: ring}\n- {command: 'false', ROOT, when: DIES}",
	"- {copy: {content: x, dest: /tmp/w/%d}, notify: ring, ROOT, when: DIES}\n- {command: 'false', when: DIES}",
	"- {copy: {content: x, dest: /tmp/w/%d}, notify: ring, APP}\n- {command: 'false', ROOT, when: DIES}",
}

// accounts tries plays that mix the login user, root and the user app. The keywords make a task
// run as each of the latter two, and root runs commands as root.
func (s site) accounts(root site, login, asRoot, asApp string, notifying ...string) {
	s.Helper()
	keywords := strings.NewReplacer("ROOT", asRoot, "APP", asApp)
	root.prints("rm -rf /tmp/w && mkdir -m 1777 /tmp/w && : >/tmp/w/log && chmod 666 /tmp/w/log", "")
	large := write(s.T, "large", strings.Repeat("\x00\x03\x04\r\n", 300_000))
	s.apply(keywords.Replace(fmt.Sprintf(`
tasks:
- {shell: 'id -un >>/tmp/w/log'}
- {shell: 'id -un >>/tmp/w/log', ROOT}
- {shell: 'id -un >>/tmp/w/log; echo "${SUDO_USER-clean}" >>/tmp/w/log'}
- {copy: {src: %[1]s, dest: /tmp/w/app, mode: "600"}, APP}
- {copy: {src: %[1]s, dest: /tmp/w/root, mode: "600"}, ROOT}
- {copy: {src: %[1]s, dest: /tmp/w/own, mode: "600"}}`, large)))
	root.prints("cd /tmp/w; cat log; stat -c '%U %s' app root own", fmt.Sprintf("%[1]s root %[1]s clean app 1500000 root 1500000 %[1]s 1500000", login))

	// The handler is notified in one account, and the run dies in another or before it gets there.
	const handlers = `
handlers: [{name: ring, shell: 'echo rung >>/tmp/w/bell'}]
tasks:`
	for i, tasks := range notifying {
		play := handlers + "\n" + keywords.Replace(fmt.Sprintf(tasks, i))
		s.fails(strings.ReplaceAll(play, "DIES", "true"), "site.yml")
		for range 2 {
			s.apply(strings.ReplaceAll(play, "DIES", "false"))
		}
		root.prints("cat /tmp/w/bell; rm /tmp/w/bell", "rung")
	}

	// While root works, the login user's lock is still held.
	err := s.try(s.Context(), keywords.Replace("\ntasks:\n- command: 'true'\n- {name: inside, command: 'true', ROOT}\n- command: 'true'"), func(task string) {
		if task == "inside" {
			s.fails("\ntasks: [command: 'true']", "another run holds the lock")
		}
	})
	if err != nil {
		s.Error(err)
	}
}
