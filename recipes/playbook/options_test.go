package playbook_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// commandsOwn has the options that a Go program has no use for, each with the command that it serves.
var commandsOwn = map[string]string{
	"Listing":       "apply --list-tasks; a program reads Job.Play",
	"StopIfKilled":  "ansible-playbook; a program cancels the context",
	"SyntaxCheck":   "apply --syntax-check; Client.Preview returns a program the errors",
	"CodeDirs":      "plan ./DIR, since only the command compiles recipes",
	"InlinePlay":    "exec -m and convert --compare",
	"ReplaceRoles":  "convert --compare",
	"OnPlanned":     "convert --compare",
	"TolerantLimit": "ansible-playbook",
	"AdHoc":         "exec -m",
	"MasksStore":    "undo, handlers and blame",
	"RawOutput":     "exec --raw; a program has Selection.Dial",
}

// spy is a playbook that keeps the options of its last build.
type spy struct {
	playbook.Playbook
	options program.Options
}

func (s *spy) Build(p *recipes.Play) error {
	s.options = program.BuildOf(p.Context()).Options
	return s.Playbook.Build(p)
}

// A new field of program.Options needs a way to set it from Go, or a place in commandsOwn.
func TestEveryOptionIsSettableFromGoOrTheCommandsOwn(t *testing.T) {
	t.Parallel()
	prepare := func(l *lab, o runner.Options, r recipes.Recipe) *runner.Job {
		job, err := runner.New(l.inv, o).Prepare(l.T.Context(), r)
		if err != nil {
			l.Fatal(err)
		}
		return job
	}
	applyPlan := func(l *lab) program.Options {
		book := &spy{Playbook: l.play("\ntasks: []")}
		job := prepare(l, runner.Options{}, book)
		made, _, err := job.Plan(l.T.Context())
		if err != nil {
			l.Fatal(err)
		}
		if _, err := job.ApplyPlan(l.T.Context(), made); err != nil {
			l.Fatal(err)
		}
		return book.options
	}
	// Each uses only the exported API, and reports whether that has had the option's effect.
	fromGo := map[string]func(*lab) bool{
		"ForPlan": func(l *lab) bool { return applyPlan(l).ForPlan },
		"PlanAge": func(l *lab) bool { return applyPlan(l).PlanAge > 0 },
		"Roles": func(l *lab) bool {
			book := &spy{Playbook: l.play("\ntasks: []")}
			prepare(l, l.withGoRole(func() recipes.Role { return &app{work: logPort} }), book)
			return len(book.options.Roles) == 1
		},
		"CheckCommands": func(l *lab) bool {
			book := l.play("\ntasks: [{shell: 'echo ran >" + l.dir + "/log', changed_when: false}]")
			book.CheckCommands = true
			l.check(book)
			return strings.TrimSpace(l.read("log")) == "ran"
		},
		"ExtraSecrets": func(l *lab) bool {
			job := prepare(l, runner.Options{Conceal: []sh.Secret{sh.NewSecret("hunter2")}}, l.play("\ntasks: []"))
			return slices.ContainsFunc(job.Secrets(), func(s sh.Secret) bool { return s.Reveal() == "hunter2" })
		},
	}
	options := reflect.TypeFor[program.Options]()
	for field := range options.Fields() {
		set, settable := fromGo[field.Name]
		_, own := commandsOwn[field.Name]
		if settable == own {
			t.Errorf("%s must be in either fromGo or commandsOwn", field.Name)
		}
		if settable {
			t.Run(field.Name, func(t *testing.T) {
				if !set(newLab(t, "a")) {
					t.Error("the exported API does not have the option's effect")
				}
			})
		}
	}
	if listed := len(fromGo) + len(commandsOwn); listed > options.NumField() {
		t.Errorf("%d options are listed, but there are only %d", listed, options.NumField())
	}
}

// withGoRole adds the Go role "app" to the project, and returns the options of a client that has it.
func (l *lab) withGoRole(create func() recipes.Role) runner.Options {
	l.write("roles/app/role.go", "package app\n")
	return runner.Options{GoRoles: map[string]func() recipes.Role{l.dir + "/roles/app": create}}
}

func TestClientRunsGoRoles(t *testing.T) {
	t.Parallel()
	pointer := func() recipes.Role { return &app{Port: 80, work: logPort} }
	inPlaybook := func(l *lab) recipes.Recipe { return l.play("\nroles: [{role: app, dir: " + l.dir + "}]") }
	for name, c := range map[string]struct {
		create func() recipes.Role
		recipe func(*lab) recipes.Recipe
	}{
		"pointer": {pointer, inPlaybook},
		"value":   {func() recipes.Role { return app{Port: 80, work: logPort} }, inPlaybook},
		"function": {func() recipes.Role {
			return recipes.RoleFunc(app{Port: 80, work: logPort}.On)
		}, inPlaybook},
		"Ansible role in a recipe": {pointer, func(l *lab) recipes.Recipe {
			role := playbook.Role{Name: "app", Dir: l.dir, Vars: "dir: " + l.dir}
			return recipe(func(p *recipes.Play) error { return p.On("all", role.In(p)) })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			client := runner.New(l.inv, l.withGoRole(c.create))
			if _, err := client.Apply(t.Context(), c.recipe(l)); err != nil {
				t.Fatal(err)
			}
			if got := l.read("log"); !strings.Contains(got, "80") {
				t.Errorf("want the role's port in the log, got %q", got)
			}
		})
	}
}

func TestClientRefusesWrongGoRoles(t *testing.T) {
	l := newLab(t, "a")
	create := func() recipes.Role { return &app{work: logPort} }
	dir := l.dir + "/roles/app"
	l.write("roles/app/role.go", "package app\n")
	l.write("roles/stripped/templates/app.conf", "")
	for want, roles := range map[string]map[string]func() recipes.Role{
		"was not compiled with it":        nil,
		"has no role for " + dir:          {dir: nil},
		"has no role for " + dir + "/.":   {dir + "/.": func() recipes.Role { return nil }},
		"stripped, which has no Go files": {dir: create, l.dir + "/roles/stripped": create},
		"typo, which has no Go files":     {l.dir + "/roles/typo": create},
	} {
		_, err := runner.New(l.inv, runner.Options{GoRoles: roles}).Prepare(t.Context(), l.play("\nroles: [app]"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}
