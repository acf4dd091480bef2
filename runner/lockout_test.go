package runner_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/runner/transport/pool"
)

// doors are the local hosts a and b, each with a directory "home". A host refuses logins on a port while
// that has the file closed-PORT.
type doors struct {
	*testing.T
	dir     string
	vars    string // of all hosts
	options runner.Options

	mu     sync.Mutex
	events []report.Event
}

func newDoors(t *testing.T) *doors {
	t.Parallel()
	d := &doors{T: t, dir: t.TempDir(), vars: "hrun_record=true"}
	d.options = runner.Options{UndoOnLockout: time.Hour, DialTimeout: time.Minute, Dialers: transport.ByKind{inventory.Local: d}, Reporter: d}
	d.options.Hurry(200 * time.Millisecond)
	for _, host := range []string{"a", "b"} {
		if err := os.Mkdir(filepath.Join(d.dir, host), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return d
}

func (d *doors) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	if d.has(fmt.Sprintf("%s/closed-%d", h.Name, h.Connection.Port)) {
		return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: transport.ErrLoginRefused}
	}
	return local.Dialer{}.Dial(ctx, h)
}

func (d *doors) Report(e report.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.events = append(d.events, e)
}

func (d *doors) has(name string) bool {
	_, err := os.Lstat(filepath.Join(d.dir, name))
	return err == nil
}

// job builds plays, in which "touch NAME" stands for a task that writes that file.
func (d *doors) job(plays string) *runner.Job {
	d.Helper()
	hosts := "[all:vars]\n" + d.vars + "\n[web]\n"
	for _, host := range []string{"a", "b"} {
		hosts += fmt.Sprintf("%[1]s ansible_connection=local ansible_port=22 home=%[2]s/%[1]s hrun_state=%[2]s/%[1]s/state\n", host, d.dir)
	}
	var text string
	for line := range strings.Lines(plays + "\n") {
		if before, name, found := strings.Cut(line, "touch "); found {
			line = before + "copy: {content: x, dest: '{{ home }}/" + strings.TrimSpace(name) + "'}\n"
		}
		text += line
	}
	text = strings.ReplaceAll(text, "  tasks:", "  gather_facts: false\n  tasks:")
	file := filepath.Join(d.dir, "site.yml")
	if err := errors.Join(os.WriteFile(d.dir+"/hosts.ini", []byte(hosts), 0o600), os.WriteFile(file, []byte(text), 0o600)); err != nil {
		d.Fatal(err)
	}
	inv, err := inventory.Load(d.dir + "/hosts.ini")
	if err != nil {
		d.Fatal(err)
	}
	job, err := runner.New(inv, d.options).Prepare(d.Context(), playbook.Playbook{Files: []string{file}})
	if err != nil {
		d.Fatal(err)
	}
	return job
}

// apply expects an exit code, and the results of the new logins.
func (d *doors) apply(plays string, code int, logins ...string) error {
	d.Helper()
	d.events = nil
	_, err := d.job(plays).Apply(d.Context())
	var got []string
	for _, e := range d.events {
		if e.Kind == report.Task && e.Task == "new login" {
			got = append(got, e.Host+" "+string(e.Result))
		}
	}
	slices.Sort(got)
	if runner.ExitCode(err) != code || !slices.Equal(got, logins) {
		d.Errorf("exit code %d and logins %q, want %d and %q: %v", runner.ExitCode(err), got, code, logins, err)
	}
	return err
}

// wantFiles compares the files of all hosts.
func (d *doors) wantFiles(want ...string) {
	d.Helper()
	paths, _ := filepath.Glob(d.dir + "/?/*")
	var got []string
	for _, path := range paths {
		if filepath.Base(path) != "state" {
			got = append(got, strings.TrimPrefix(path, d.dir+"/"))
		}
	}
	if !slices.Equal(got, want) {
		d.Errorf("the hosts have %q, want %q", got, want)
	}
}

func TestOnlyChangedHostsGetANewLogin(t *testing.T) {
	d := newDoors(t)
	const plays = "- hosts: a\n  tasks:\n  - touch one\n- hosts: all\n  tasks:\n  - touch one"
	d.apply(plays, 0, "a ok", "b ok")
	d.apply(plays, 0)
	d.wantFiles("a/one", "b/one")
}

func TestLockoutUndoesAllPlaysOfItsHost(t *testing.T) {
	d := newDoors(t)
	d.options.Pool = &pool.Pool{}
	defer d.options.Pool.Close()
	err := d.apply(`
- hosts: all
  tasks:
  - touch one
- hosts: a
  tasks:
  - touch two
    notify: close
  handlers:
  - name: close
    touch closed-22
- hosts: b
  tasks:
  - meta: clear_host_errors
  - touch three`, 2, "a failed", "b ok")
	if err == nil || !strings.Contains(err.Error(), "so the host has undone the run; a new login works again") {
		t.Error(err)
	}
	d.wantFiles("b/one")
}

func TestLockoutSparesTheNextBatch(t *testing.T) {
	d := newDoors(t)
	d.apply("- hosts: all\n  serial: 1\n  tasks:\n  - touch closed-22", 2, "a failed")
	d.wantFiles()
	if d.has("b/state/lockout") {
		t.Error("b was armed")
	}
}

func TestFailedTaskIsNoLockout(t *testing.T) {
	d := newDoors(t)
	d.apply("- hosts: a\n  tasks:\n  - touch one\n  - fail:", 2, "a ok")
	d.wantFiles("a/one")
}

func TestPendingHandlerThatLocksOutUndoesItsOwnRunToo(t *testing.T) {
	d := newDoors(t)
	const play = "- hosts: a\n  tasks:\n  - touch one\n    notify: close\n  - {fail: {}, when: %v}\n  handlers:\n  - name: close\n    touch closed-22"
	d.apply(fmt.Sprintf(play, true), 2, "a ok")
	d.wantFiles("a/one")
	d.apply(fmt.Sprintf(play, false), 2, "a failed")
	d.wantFiles()
}

func TestPortMayChangeOnPurpose(t *testing.T) {
	d := newDoors(t)
	d.apply("- hosts: a\n  tasks:\n  - touch closed-22\n- hosts: a\n  vars: {ansible_port: 2222}\n  tasks:\n  - ping:", 0, "a ok")
	d.wantFiles("a/closed-22")
}

func TestUndoOnLockoutNeedsTheRecord(t *testing.T) {
	d := newDoors(t)
	const play = "- hosts: a\n  tasks:\n  - {copy: {content: x, dest: '{{ home }}/one'}, ignore_errors: true}"
	d.vars = ""
	if err := d.apply(play, 1); err == nil || !strings.Contains(err.Error(), "set hrun_record: true in the inventory for a") {
		t.Error(err)
	}
	d.vars = "hrun_record=true"
	if err := errors.Join(os.Mkdir(d.dir+"/a/state", 0o700), os.WriteFile(d.dir+"/a/state/"+hostrecord.Name, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if err := d.apply(play, 3); err == nil || !strings.Contains(err.Error(), "cannot arm the automatic undo") {
		t.Error(err)
	}
	d.wantFiles()
}

func TestCheckNamesWhatTheHostCouldNotReverse(t *testing.T) {
	d := newDoors(t)
	result, err := d.job(`
- hosts: all
  tasks:
  - touch one
  - {name: migrate, command: "true", register: out, notify: ring}
  - {name: look, command: "true", changed_when: false}
  - {name: perhaps, command: "true", when: out.rc == 0}
  - {name: perhaps a file, copy: {content: x, dest: "{{ home }}/two"}, when: out.rc == 0}
  - {name: here, command: "true", delegate_to: localhost}
  handlers:
  - {name: ring, command: "true"}`).Check(t.Context())
	want := []string{"after a lockout, the automatic undo could not reverse these changes on a, b: migrate (command), perhaps (command), ring (command)"}
	if err != nil || !slices.Equal(result.Warnings, want) {
		t.Errorf("%q, %v", result.Warnings, err)
	}
	if d.has("a/state/lockout") {
		t.Error("a check has armed a host")
	}
}

func TestSavedPlanThatLocksOutIsUndone(t *testing.T) {
	d := newDoors(t)
	job := d.job("- hosts: a\n  tasks:\n  - touch closed-22")
	made, _, err := job.Plan(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := job.ApplyPlan(t.Context(), made); err == nil || !strings.Contains(err.Error(), "the host has undone the run") {
		t.Error(err)
	}
	d.wantFiles()
}
