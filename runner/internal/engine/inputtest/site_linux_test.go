package inputtest_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// These tests must not run in parallel, since a process has only one execution trace.

func TestMain(m *testing.M) { testenv.Main(m) }

// site is a recipe in a directory of its own, in which the file "app" starts with the content "old".
type site struct {
	t      *testing.T
	client *runner.Client
	dir    string
	store  fs.ReadFileFS // has that directory
	script sh.Script
	stages func(*site, *recipes.Play) error
}

func newSite(t *testing.T, script sh.Script, stages func(*site, *recipes.Play) error) *site {
	hosts := fmt.Sprintf("web ansible_host=web.invalid hrun_state=%s\nbuilder ansible_connection=local hrun_state=%s\n", t.TempDir(), t.TempDir())
	inv := recipes.Must(inventory.Sources{}.Parse("hosts.ini", []byte(hosts)))
	shell := local.Prefix(func(inventory.Host) []string { return []string{"env"} })
	client, dir := runner.New(inv, runner.Options{Dialers: transport.ByKind{inventory.SSH: shell}}), t.TempDir()
	s := &site{t, client, dir, os.DirFS(dir).(fs.ReadFileFS), script, stages}
	s.write("app", "old")
	return s
}

func (s *site) Build(p *recipes.Play) error { return s.stages(s, p) }

// textOf reads a file through an interface, as a library would.
func (s *site) textOf(name string) string { return string(recipes.Must(s.store.ReadFile(name))) }

// list returns the paths in a directory, which need not exist. The source does not show that as a listing.
func list(dir string) []string {
	glob := filepath.Glob
	return recipes.Must(glob(dir + "/*"))
}

func (s *site) write(name, text string) {
	err := os.WriteFile(s.dir+"/"+name, []byte(text), 0o600)
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) compile() command.Run {
	return command.Run{Name: "compile", Script: s.script, Directory: s.dir}
}

// addBuild adds a stage on the control node.
func (s *site) addBuild(p *recipes.Play) {
	onControlNode(p, func(h *recipes.Host) { h.Do(s.compile()) })
}

func onControlNode(p *recipes.Play, add func(*recipes.Host)) {
	p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error { add(h); return nil }))
}

func on(p *recipes.Play, pattern string, add func(*recipes.Host)) error {
	return p.On(pattern, recipes.RoleFunc(func(h *recipes.Host) error { add(h); return nil }))
}

func ask(h *recipes.Host) recipes.Step {
	return h.Task(command.Read{Name: "ask", Script: "printf yes"})
}

// expectSuccess applies the recipe, and takes what the file "out" must hold then.
func (s *site) expectSuccess(ctx context.Context, want string) {
	s.t.Helper()
	result, err := s.client.Apply(ctx, s)
	got, _ := os.ReadFile(s.dir + "/out") // it may be missing
	if err != nil || string(got) != want || strings.Contains(strings.Join(result.Warnings, ""), "before a change") {
		s.t.Errorf("the host has %q, want %q; warnings: %q; error: %v", got, want, result.Warnings, err)
	}
}

func (s *site) expectFailure(ctx context.Context, message string) {
	s.t.Helper()
	result, err := s.client.Apply(ctx, s)
	if !strings.Contains(fmt.Sprint(err), message) {
		s.t.Errorf("want the error %q; warnings: %q; error: %v", message, result.Warnings, err)
	}
}

// withoutSource returns a context in which hrun looks for the source of this package in an empty directory.
func withoutSource(t *testing.T) context.Context {
	_, source, _, _ := runtime.Caller(0)
	elsewhere := program.CompiledRole{Package: path.Dir(source), Dir: t.TempDir()}
	return program.WithBuild(t.Context(), func(b *program.Build) { b.Roles = []program.CompiledRole{elsewhere} })
}
