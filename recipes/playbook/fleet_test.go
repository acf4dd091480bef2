package playbook_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// fleet is a project for the hosts a1, b1, a2 and b2, whose queue is their first letter. The
// client and each worker have their own checkout.
type fleet struct {
	*lab
	check  bool
	recipe func(checkout string) recipes.Recipe
	run    *durabletest.Run // the latest on workers

	warnings  []string // of all runs
	certainty bool     // transcripts count the provisional results
}

func newFleet(t *testing.T, files map[string]string) *fleet {
	f := &fleet{lab: newLab(t, "a1")}
	var hosts string
	for _, host := range []string{"a1", "b1", "a2", "b2"} {
		hosts += fmt.Sprintf("%s ansible_connection=local hrun_queue=%.1[1]s dir=%[2]s hrun_state=%[2]s/state\n", host, filepath.Join(f.dir, "hosts.d", host))
	}
	for _, checkout := range []string{"client", "a", "b"} {
		f.write(checkout+"/hosts", hosts+"[all:vars]\nhrun_queue=a\nroot="+filepath.Join(f.dir, "hosts.d")+"\n")
		f.write(checkout+"/host_vars/localhost.yml", `hrun_state: "{{ playbook_dir }}/state"`)
		for name, text := range files {
			f.write(checkout+"/"+name, text)
		}
	}
	f.recipe = func(checkout string) recipes.Recipe {
		return playbook.Playbook{Files: []string{filepath.Join(checkout, "site.yml")}}
	}
	return f
}

func (f *fleet) runIn(ctx context.Context, checkout string, reporter func(report.Event)) (runner.Result, error) {
	dir := filepath.Join(f.dir, checkout)
	inv, err := inventory.Sources{PlayDirs: []string{dir}}.Load(filepath.Join(dir, "hosts")) // or playbook_dir is this package
	if err != nil {
		return runner.Result{}, err
	}
	ctx = program.WithBuild(ctx, func(b *program.Build) { b.Roles = f.roles })
	client := runner.New(inv, runner.Options{Reporter: report.Func(reporter)})
	if f.check && checkout == "client" { // a worker does what the request says
		return client.Check(ctx, f.recipe(dir))
	}
	return client.Apply(ctx, f.recipe(dir))
}

// transcript runs the project on fresh hosts, and returns each host's tasks and counts. Without
// an engine, it does so in one process.
func (f *fleet) transcript(engine *durabletest.Engine) (string, error) {
	if err := os.RemoveAll(filepath.Join(f.dir, "hosts.d")); err != nil {
		f.Fatal(err)
	}
	for _, host := range []string{"a1", "b1", "a2", "b2"} {
		f.write("hosts.d/"+host+"/log", "")
	}
	ctx := f.Context()
	if engine != nil {
		engine.Work = func(ctx context.Context, queue string) error {
			_, err := f.runIn(ctx, queue, func(report.Event) {})
			return err
		}
		ctx = durable.WithClient(ctx, &durable.Client{Start: func(_ context.Context, req durable.Request) (durable.Run, error) {
			f.run = engine.Start(req)
			return f.run.Reader(), nil
		}})
		defer engine.Wait()
	}
	tasks := map[string][]string{}
	result, err := f.runIn(ctx, "client", func(e report.Event) {
		if e.Kind == report.Warning {
			f.warnings = append(f.warnings, e.Warning)
		}
		if e.Kind == report.Task {
			tasks[e.Host] = append(tasks[e.Host], e.Task+"="+string(e.Result))
		}
	})
	var lines []string
	for host, r := range result.Hosts {
		if host == "localhost" { // each worker has its own
			continue
		}
		r.Trips = 0 // a takeover costs some
		if !f.certainty {
			r.Provisional = 0 // local hosts are one machine in one process, but not on several workers
		}
		lines = append(lines, fmt.Sprintf("%s: %s; %+v, error %t", host, strings.Join(tasks[host], ", "), r.Counts, r.Err != nil))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n"), err
}

// agree requires the same run in one process and on workers, with these parts in its transcript.
func (f *fleet) agree(engine *durabletest.Engine, parts ...string) {
	f.Helper()
	want, wantErr := f.transcript(nil)
	for _, part := range parts {
		if !strings.Contains(want, part) {
			f.Errorf("one process lacks %q:\n%s\n%v", part, want, wantErr)
		}
	}
	if got, err := f.transcript(engine); got != want || (err == nil) != (wantErr == nil) {
		f.Errorf("on workers:\n%s\n%v\n\nin one process:\n%s\n%v", got, err, want, wantErr)
	}
}

// site returns a playbook whose plays gather no facts, and in which "say: X" is a task named X.
func site(text string) string {
	text = strings.ReplaceAll("\n"+strings.TrimSpace(text), "\n- hosts:", "\n- gather_facts: false\n  hosts:")
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if indent, said, ok := strings.Cut(line, "- say: "); ok {
			lines[i] = fmt.Sprintf("%s- debug:\n%[1]s  name: %q", indent, said)
		}
	}
	return strings.Join(lines, "\n") + "\n"
}
