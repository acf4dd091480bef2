package playbook_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"io"
	"testing"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestGoRoleThatChangesItsLocalFile(t *testing.T) {
	for _, kind := range []string{"template", "in After", "read beforehand", "built in YAML"} {
		t.Run(kind, func(t *testing.T) {
			l := newLab(t, "a")
			path := l.write("built", "old")
			source := recipes.Must(file.Local(path))
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				work := func(h *recipes.Host, _ recipes.Result) error {
					var ship tasks.Task = file.Content{Path: s.Dir + "/app", Body: recipes.Must(files.RenderFile(path, nil))}
					if kind == "read beforehand" {
						ship = file.Upload{Path: s.Dir + "/app", Source: source}
					}
					if kind == "built in YAML" {
						playbook.Task(h, "{shell: echo new >"+path+", changed_when: false}")
					} else {
						h.Do(command.Run{Name: "build", Script: "echo new | " + sh.Cmd("tee", path)})
					}
					h.Do(ship)
					h.Do(file.Content{Path: s.Dir + "/id", Body: rand.Text()})
					return nil
				}
				if kind != "in After" {
					return work(h, recipes.Result{})
				}
				h.After(s.log(h, "first"), work)
				return nil
			})
			b := l.play("\nroles: [app]")
			l.fails("out of date", b)
			source = recipes.Must(file.Local(path))
			l.apply(b)
			l.expect(l.read("a/app"), "new")
		})
	}
}

func TestGoRoleWhoseBranchHoldsALocalFile(t *testing.T) {
	for name, readsInside := range map[string]bool{"read by the role": false, "read by the branch": true} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			path := l.write("built", "old")
			read := func() string { return recipes.Must(files.RenderFile(path, nil)) }
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				early, prefix := read(), ""
				h.After(h.Task(command.Read{Name: "prefix", Script: "printf v"}), func(_ *recipes.Host, r recipes.Result) error {
					prefix = r.Stdout
					return nil
				})
				h.After(h.Task(command.Run{Name: "build", Script: "echo new | " + sh.Cmd("tee", path)}), func(h *recipes.Host, _ recipes.Result) error {
					text := early
					if readsInside {
						text = read()
					}
					h.Do(file.Content{Path: s.Dir + "/app", Body: prefix + text}, file.Content{Path: s.Dir + "/id", Body: rand.Text()})
					return nil
				})
				return nil
			})
			b := l.play("\nroles: [app]")
			if !readsInside {
				l.fails("out of date", b)
			}
			l.apply(b)
			l.expect(l.read("a/app"), "vnew")
		})
	}
}

// lazyContent is a task whose fields do not show its content.
type lazyContent struct{ task func() file.Content }

func (c lazyContent) String() string                        { return c.task().String() }
func (c lazyContent) Probe() sh.Script                      { return c.task().Probe() }
func (c lazyContent) Plan(got string) (tasks.Change, error) { return c.task().Plan(got) }

func TestGoRoleWhoseTaskHoldsALocalFileInAFunction(t *testing.T) {
	l := newLab(t, "a")
	path := l.write("built", "old")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.Do(command.Run{Name: "build", Script: "echo new | " + sh.Cmd("tee", path)})
		h.Do(lazyContent{func() file.Content { return file.Content{Path: s.Dir + "/fixed", Body: "fixed"} }})
		text := recipes.Must(files.RenderFile(path, nil))
		h.Do(lazyContent{func() file.Content { return file.Content{Path: s.Dir + "/app", Body: text} }})
		return nil
	})
	l.fails("has a function or a lock", l.play("\nroles: [app]"))
	l.expect(l.read("a/fixed")+l.read("a/app"), "fixed")
}

func TestGoRoleThatNotesAFileBeforeItChanges(t *testing.T) {
	l := newLab(t, "a")
	path := l.write("built", "old")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		var previous string
		h.After(s.log(h, "first"), func(*recipes.Host, recipes.Result) error {
			previous = recipes.Must(files.RenderFile(path, nil))
			return nil
		})
		h.After(h.Task(command.Run{Name: "build", Script: "echo new | " + sh.Cmd("tee", path)}), func(h *recipes.Host, _ recipes.Result) error {
			h.Do(file.Content{Path: s.Dir + "/previous", Body: previous})
			return nil
		})
		return nil
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/previous"), "old")
}

// otherMachine is a local connection whose shells read their boot ID from a file.
type otherMachine struct {
	transport.Conn
	boot string
}

func (m otherMachine) Dial(ctx context.Context, h inventory.Host) (_ transport.Conn, err error) {
	m.Conn, err = local.Dialer{}.Dial(ctx, h)
	return m, err
}

func (m otherMachine) Shell(ctx context.Context) (*transport.Shell, error) {
	shell, err := m.Conn.Shell(ctx)
	if err == nil {
		shell.Stdin = otherBoot{shell.Stdin, m.boot}
	}
	return shell, err
}

type otherBoot struct {
	io.WriteCloser
	file string
}

func (b otherBoot) Write(script []byte) (int, error) {
	_, err := b.WriteCloser.Write(bytes.ReplaceAll(script, []byte("/proc/sys/kernel/random/boot_id"), []byte(b.file)))
	return len(script), err
}

func TestGoRoleFormsAChainBehindAForwardedPort(t *testing.T) {
	l := withShipper(newSeriesLab(t, "a"), func(s shipper) {
		for range 5 {
			playbook.Task(s.Host, s.shell("echo >>log"))
		}
	})
	l.options.Dialers = transport.ByKind{inventory.SSH: otherMachine{boot: l.write("boot", "0f0f0f0f-0f0f-0f0f-0f0f-0f0f0f0f0f0f\n")}}
	got := l.apply(l.play("\nroles: [app]")).Hosts["a"]
	if got.Changed != 5 || got.Trips != 2 { // the lock, and the commands
		t.Errorf("%+v", got.Counts)
	}
}

func TestGoRoleWhoseTemplateIsEditedDuringTheRun(t *testing.T) {
	l := newLab(t, "a")
	l.write("host_vars/a.yml", "{ansible_connection: ssh, ansible_host: 127.0.0.1}")
	l.load()
	l.options.Dialers = transport.ByKind{inventory.SSH: otherMachine{boot: l.write("boot", "0f0f0f0f-0f0f-0f0f-0f0f-0f0f0f0f0f0f\n")}}
	path := l.write("template", "old")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.Do(command.Run{Name: "meanwhile, the user edits it", Script: "echo new | " + sh.Cmd("tee", path)})
		h.Do(file.Content{Path: s.Dir + "/app", Body: recipes.Must(files.RenderFile(path, nil))})
		return nil
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/app"), "old")
}
