package runner_test

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/fetch"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// stateful is a recipe whose role may keep state in it.
type stateful struct {
	role  func(*stateful, *recipes.Host)
	dir   string
	peers []string
	seen  map[string]bool
	input io.Reader
	calls int
}

func (r *stateful) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(recipes.Message{Name: "start"})
		r.role(r, h)
		return nil
	}))
}

// newStateful also returns a client for the hosts a and b.
func newStateful(t *testing.T, role func(*stateful, *recipes.Host)) (*stateful, *runner.Client) {
	dir := t.TempDir()
	inv := recipestest.Inventory(t, fmt.Sprintf("a ansible_connection=local hrun_state=%s/a\nb ansible_connection=local hrun_state=%[1]s/b\n", dir))
	return &stateful{role: role, dir: dir, seen: map[string]bool{}, input: strings.NewReader("token")}, runner.New(inv, runner.Options{})
}

// isFirst reports whether this is the host's first build.
func (r *stateful) isFirst(h *recipes.Host) bool {
	seen := r.seen[h.Name]
	r.seen[h.Name] = true
	return !seen
}

func (r *stateful) onlyOnce(h *recipes.Host) {
	if r.isFirst(h) {
		h.Do(command.Run{Name: "base", Script: "true"})
	}
}

func (r *stateful) write(h *recipes.Host, value any) {
	h.Task(file.Content{Path: filepath.Join(r.dir, h.Name+".conf"), Body: fmt.Sprint(value)})
}

type bearer struct {
	vars.Flat
	Token string
}

func TestBuildThatDependsOnItsEarlierCalls(t *testing.T) {
	t.Parallel()
	const missing, grows, field = "is missing or incomplete", "gets more tasks or values", "adds to the recipe's field "
	for name, c := range map[string]struct {
		role         func(*stateful, *recipes.Host)
		err, warning string
	}{
		"a list in a file": {err: grows, role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			r.write(h, r.peers)
		}},
		"a list on a later host": {err: grows, role: func(r *stateful, h *recipes.Host) {
			if h.Name == "b" {
				r.peers = append(r.peers, h.Name)
			}
			r.write(h, map[string][]string{"b": r.peers}[h.Name])
		}},
		"a reader in a map": {err: missing, role: func(r *stateful, h *recipes.Host) {
			token := string(recipes.Must(io.ReadAll(r.input)))
			h.Do(command.Run{Name: "join", Script: "true", Environment: map[string]string{"TOKEN": token}})
		}},
		"a reader in a task in YAML": {err: missing, role: func(r *stateful, h *recipes.Host) {
			values := bearer{Token: "bearer " + string(recipes.Must(io.ReadAll(r.input)))}
			playbook.Task(h, `command: "true {{ token }}"`, &values)
		}},
		"a reader in the arguments of a module": {err: missing, role: func(r *stateful, h *recipes.Host) {
			values := bearer{Token: string(recipes.Must(io.ReadAll(r.input)))}
			playbook.Call(h, "command", "true {{ token }}", &values)
		}},
		"a built-in role that is added once": {err: missing, role: func(r *stateful, h *recipes.Host) {
			if r.isFirst(h) {
				h.AddError(fetch.File{From: h.Host, Path: filepath.Join(r.dir, "key"), To: filepath.Join(r.dir, "copy")}.On(h))
			}
		}},
		"items that move between hosts": {role: func(r *stateful, h *recipes.Host) {
			r.seen[h.Name] = !r.seen[h.Name]
			r.write(h, map[bool]string{true: "web", false: "web db"}[r.seen[h.Name] == (h.Name == "a")])
		}},
		"a script for each item": {err: grows, role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			for i := range r.peers {
				h.Task(command.Run{Name: fmt.Sprint("join ", i), Script: "true"})
			}
		}},
		"a list in a script": {warning: grows, role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			h.Task(command.Run{Name: "join", Script: sh.Script("true " + strings.Join(r.peers, " "))})
		}},
		"a script beside a file": {warning: grows, role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			h.Do(file.Content{Path: filepath.Join(r.dir, h.Name+".conf")}, command.Run{Name: "join", Script: sh.Script("true " + strings.Join(r.peers, " "))})
		}},
		"a list after a file that grows once": {err: grows, role: func(r *stateful, h *recipes.Host) {
			h.Do(file.Content{Path: filepath.Join(r.dir, h.Name+".mode"), Body: map[bool]string{true: "mode", false: "mode cached"}[r.isFirst(h)]})
			r.peers = append(r.peers, h.Name)
			r.write(h, r.peers)
		}},
		"the same task from another line": {role: func(r *stateful, h *recipes.Host) {
			base := command.Run{Name: "base", Script: "true"}
			if r.isFirst(h) {
				h.Do(base)
				return
			}
			h.Do(base)
		}},
		"a set of the hosts so far": {err: "such as command base, " + missing, role: (*stateful).onlyOnce},
		"a secret in the name": {err: "command log in with (secret), " + missing, role: func(r *stateful, h *recipes.Host) {
			h.Conceal(sh.NewSecret("hunter2hunter2"))
			if r.isFirst(h) {
				h.Do(command.Run{Name: "log in with hunter2hunter2", Script: "true"})
			}
		}},
		"other work instead": {warning: missing, role: func(r *stateful, h *recipes.Host) {
			if r.isFirst(h) {
				h.Do(command.Run{Name: "init", Script: "true"})
			} else {
				h.Do(command.Run{Name: "join", Script: "true"})
			}
		}},
		"a reader": {err: missing, role: func(r *stateful, h *recipes.Host) {
			r.write(h, string(recipes.Must(io.ReadAll(r.input))))
		}},
		"a fact that is asked for once": {err: missing, role: func(r *stateful, h *recipes.Host) {
			if r.isFirst(h) {
				facts.Architecture().Of(h)
			}
		}},
		"a list for a task that needs a fact": {err: grows, role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			if _, known := facts.Architecture().Of(h); known {
				r.write(h, r.peers)
			}
		}},
		"a counter for a task that needs a fact": {warning: field + "calls", role: func(r *stateful, h *recipes.Host) {
			r.calls++
			if _, known := facts.Architecture().Of(h); known {
				r.write(h, r.calls)
			}
		}},
		"a counter": {warning: field + "calls", role: func(r *stateful, h *recipes.Host) {
			r.calls++
			r.write(h, r.calls)
		}},
		"a counter in a map": {warning: "seems to count", role: func(r *stateful, h *recipes.Host) {
			r.seen[fmt.Sprint(len(r.seen))] = true
			r.write(h, 8000+len(r.seen))
		}},
		"a counter that no task uses": {role: func(r *stateful, _ *recipes.Host) { r.calls++ }},
		"a list that is reset": {role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers[:0], h.Name)
			r.write(h, r.peers)
		}},
		"the time": {role: func(r *stateful, h *recipes.Host) { r.write(h, time.Now().UnixNano()) }},
		"a word that comes and goes": {role: func(r *stateful, h *recipes.Host) {
			r.seen[h.Name] = !r.seen[h.Name]
			r.write(h, map[bool]string{true: "web 2", false: "web"}[r.seen[h.Name]])
		}},
		"a task that two lines add in any order": {role: func(r *stateful, h *recipes.Host) {
			r.seen[h.Name] = !r.seen[h.Name]
			for _, isWeb := range []bool{r.seen[h.Name], !r.seen[h.Name]} {
				if isWeb {
					h.Do(file.Directory{Path: filepath.Join(r.dir, h.Name+"-web")}, file.Directory{Path: filepath.Join(r.dir, h.Name+"-logs")})
				} else {
					h.Do(file.Directory{Path: filepath.Join(r.dir, h.Name+"-db")}, file.Directory{Path: filepath.Join(r.dir, h.Name+"-logs")})
				}
			}
		}},
		"a message of the first build": {role: func(r *stateful, h *recipes.Host) {
			if r.isFirst(h) {
				h.Do(recipes.Message{Name: "new key"})
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			r, client := newStateful(t, c.role)
			result, err := client.Apply(t.Context(), r)
			if (err != nil) != (c.err != "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Fatalf("error %v, want %q", err, c.err)
			}
			warnings := strings.Join(result.Warnings, "\n")
			if (warnings != "") != (c.warning != "") || !strings.Contains(warnings, c.warning) {
				t.Errorf("warnings %q, want %q", warnings, c.warning)
			}
		})
	}
}

// The program may have edited the recipe after Prepare.
func TestWorkThatAPreparedJobLosesIsAWarningInEachRun(t *testing.T) {
	t.Parallel()
	r, client := newStateful(t, (*stateful).onlyOnce)
	job := recipes.Must(client.Prepare(t.Context(), r))
	for range 2 {
		result := recipes.Must(job.Apply(t.Context()))
		if warnings := strings.Join(result.Warnings, "\n"); !strings.Contains(warnings, "command base, is missing") {
			t.Errorf("warnings: %q", warnings)
		}
	}
}
