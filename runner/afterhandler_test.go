package runner_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// logWord is an action whose copies share their settings.
type logWord struct {
	Path     string
	Settings map[string]string
	Unused   func() // so that it does not equal itself
}

func (a logWord) Do() sh.Script   { return sh.Cmd("echo", a.Settings["word"]) + " >>" + sh.Word(a.Path) }
func (a logWord) Paid() sh.Script { return sh.Script(a.Settings["paid"]) }

func (a logWord) with(word string) logWord {
	a.Settings = map[string]string{"word": word}
	return a
}

func TestAfterThatChangesAHandler(t *testing.T) {
	t.Parallel()
	const refusal = `a function of After has changed the handler "log"`
	for name, c := range map[string]struct {
		paid   string
		change func(*recipes.Host, *recipes.Handler, logWord)
		logged string // empty if the run fails

		onlyInRecipe bool
	}{
		"nothing":         {change: func(*recipes.Host, *recipes.Handler, logWord) {}, logged: "old\n"},
		"an equal action": {change: func(_ *recipes.Host, hd *recipes.Handler, a logWord) { hd.Action = a.with("old") }, logged: "old\n"},
		"a map":           {change: func(_ *recipes.Host, _ *recipes.Handler, a logWord) { a.Settings["word"] = "new" }, logged: "new\n"},
		"what Paid tests": {paid: "true", change: func(_ *recipes.Host, _ *recipes.Handler, a logWord) { a.Settings["paid"] = "false" }, logged: "old\n"},
		"the action":      {change: func(_ *recipes.Host, hd *recipes.Handler, a logWord) { hd.Action = a.with("new") }, logged: "new\n", onlyInRecipe: true},
		"the update":      {change: func(_ *recipes.Host, hd *recipes.Handler, _ logWord) { hd.Rolling = &recipes.Rolling{Name: "web"} }},
		"the name":        {change: func(_ *recipes.Host, hd *recipes.Handler, _ logWord) { hd.Name = "other" }},
		"the list": {change: func(h *recipes.Host, hd *recipes.Handler, a logWord) {
			h.Handlers[slices.Index(h.Handlers, hd)] = &recipes.Handler{Name: "log", Action: a.with("new")}
		}},
	} {
		for _, inPlaybook := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, in a playbook: %t", name, inPlaybook), func(t *testing.T) {
				t.Parallel()
				dir := t.TempDir()
				role := recipes.RoleFunc(func(h *recipes.Host) error {
					action := logWord{Path: dir + "/log", Unused: func() {}}.with("old")
					if c.paid != "" {
						action.Settings["paid"] = c.paid
					}
					hd := h.Handler("log", action)
					conf := h.Task(file.Content{Path: dir + "/conf", Body: "x"}).Notify(hd)
					h.After(conf, func(h *recipes.Host, _ recipes.Result) error {
						c.change(h, hd, action)
						return nil
					})
					return nil
				})
				err := applyRoleLocally(t, dir, role, inPlaybook)
				want := c.logged
				if inPlaybook && c.onlyInRecipe {
					want = ""
				}
				logged, _ := os.ReadFile(dir + "/log")
				if string(logged) != want {
					t.Errorf("the handler has logged %q, want %q", logged, want)
				}
				if got := fmt.Sprint(err); want != "" && err != nil || want == "" && !strings.Contains(got, refusal) {
					t.Errorf("the run has ended with %s", got)
				}
			})
		}
	}
}

func TestActionThatAfterMakesFromAResult(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	role := recipes.RoleFunc(func(h *recipes.Host) error {
		hd := h.Handler("log", command.Action{Script: "false"})
		h.Task(file.Content{Path: dir + "/conf", Body: "x"}).Notify(hd)
		read := h.Task(command.Read{Name: "word", Script: "printf %s%s hunter2 hunter2"})
		h.After(read, func(_ *recipes.Host, r recipes.Result) error {
			hd.Action = command.Action{
				Script:            `echo "$WORD" | tee ` + sh.Word(dir+"/log") + " >&2; false",
				SecretEnvironment: map[string]sh.Secret{"WORD": sh.NewSecret(r.Stdout)},
			}
			return nil
		})
		return nil
	})
	err := applyRoleLocally(t, dir, role, false)
	logged, _ := os.ReadFile(dir + "/log")
	if got := fmt.Sprint(err); string(logged) != "hunter2hunter2\n" || !strings.Contains(got, sh.Masked) || strings.Contains(got, "hunter2hunter2") {
		t.Errorf("the handler has logged %q, and the run has ended with %s", logged, got)
	}
}

func TestHandlerThatAfterChangesIsStillComparedWithItsFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	role := recipes.RoleFunc(func(h *recipes.Host) error {
		word, _ := os.ReadFile(dir + "/word") // it is missing at first
		action := logWord{Path: dir + "/log"}.with(string(word))
		write := h.Task(command.Run{Name: "write", Script: "echo new >" + sh.Word(dir+"/word")}).Notify(h.Handler("log", action))
		h.After(write, func(*recipes.Host, recipes.Result) error {
			action.Settings["paid"] = "false"
			return nil
		})
		return nil
	})
	err := applyRoleLocally(t, dir, role, false)
	if !strings.Contains(fmt.Sprint(err), "handler log on a is out of date") {
		t.Errorf("the run has ended with %v", err)
	}
}

// onAll is a recipe with one role.
type onAll struct{ role recipes.Role }

func (r onAll) Build(p *recipes.Play) error { return p.On("all", r.role) }

// applyRoleLocally applies a role to the control node, so that its changes make the run compare its builds.
func applyRoleLocally(t *testing.T, dir string, role recipes.Role, inPlaybook bool) error {
	for name, text := range map[string]string{
		"hosts":            "a ansible_connection=local hrun_state=" + dir + "/state\n",
		"site.yml":         "- {hosts: all, gather_facts: false, roles: [app]}\n",
		"roles/app/app.go": "package app\n",
	} {
		path := filepath.Join(dir, name)
		_ = os.MkdirAll(filepath.Dir(path), 0o755) // the write reports a failure
		err := os.WriteFile(path, []byte(text), 0o644)
		if err != nil {
			t.Fatal(err)
		}
	}
	var recipe recipes.Recipe = onAll{role}
	var options runner.Options
	if inPlaybook {
		recipe = playbook.Playbook{Files: []string{dir + "/site.yml"}}
		options.GoRoles = map[string]func() recipes.Role{dir + "/roles/app": func() recipes.Role { return role }}
	}
	_, err := runner.New(recipes.Must(inventory.Load(dir+"/hosts")), options).Apply(t.Context(), recipe)
	return err
}

func TestAfterThatReplacesTheActionOfAHandlerInYAML(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	role := recipes.RoleFunc(func(h *recipes.Host) error {
		hd := playbook.Handler(h, fmt.Sprintf("{name: log, copy: {content: old, dest: %q}}", dir+"/log"))
		conf := h.Task(file.Content{Path: dir + "/conf", Body: "x"}).Notify(hd)
		h.After(conf, func(*recipes.Host, recipes.Result) error {
			hd.Action = logWord{Path: dir + "/log"}.with("new")
			return nil
		})
		return nil
	})
	err := applyRoleLocally(t, dir, role, false)
	logged, _ := os.ReadFile(dir + "/log")
	if got := fmt.Sprint(err); len(logged) > 0 || !strings.Contains(got, `a function of After has changed the handler "log"`) {
		t.Errorf("the handler has logged %q, and the run has ended with %s", logged, got)
	}
}
