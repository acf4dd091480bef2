package command_test

import (
	"errors"
	"os"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestRunConforms(t *testing.T) {
	run := func(r command.Run) func(string) tasks.Task {
		r.Name, r.Script = "migrate", `echo once >>"$ROOT/log"`
		return func(string) tasks.Task { return r }
	}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "plain", Task: run(command.Run{})},
		taskstest.Case{Name: "secrets", Task: run(command.Run{
			Directory: "/usr", SecretEnvironment: map[string]sh.Secret{"HIDDEN": sh.NewSecret("hunter2")}, Input: sh.NewSecret("hunter3"),
		})},
		taskstest.Case{Name: "no user", Task: run(command.Run{User: "missing"}), Refused: "there is no user missing"},
		taskstest.Case{Name: "no directory", Task: run(command.Run{Directory: "/missing"}), Refused: "directory /missing does not exist"},
	)
}

func TestRunRunsEveryTime(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	task := command.Run{
		Name: "migrate", Script: `echo "$PLAIN $HIDDEN $(cat)" | tee -a log; echo warning >&2; exit 7`, Directory: h.Root,
		Environment: map[string]string{"PLAIN": "a"}, SecretEnvironment: map[string]sh.Secret{"HIDDEN": sh.NewSecret("b")}, Input: sh.NewSecret("c"),
	}
	for range 2 {
		c, r := h.Apply(task)
		if !c.Always || len(c.Steps) != 1 || c.Steps[0].Op != tasks.Run {
			t.Errorf("the plan is %+v", c)
		}
		if want := (taskstest.Result{Stdout: "a b c\n", Stderr: "warning\n", Status: 7}); r != want {
			t.Errorf("the result is %+v, want %+v", r, want)
		}
	}
	if log, err := os.ReadFile(h.Root + "/log"); string(log) != "a b c\na b c\n" {
		t.Errorf("the log is %q, %v", log, err)
	}
}

func TestRunPredictsItsStepUntilTheDirectoryExists(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	task := command.Run{Name: "migrate", Script: "true", Directory: h.Root + "/app"}
	c, err := h.Plan(task)
	if _, ok := errors.AsType[*file.MissingError](err); !ok || !c.Always || len(c.Steps) != 1 {
		t.Errorf("Plan = %+v, %v", c, err)
	}
	if err := os.Mkdir(task.Directory, 0o755); err != nil {
		t.Fatal(err)
	}
	if got := h.Probe(task); got != c.Expected {
		t.Errorf("the probe printed %q, but %q was expected", got, c.Expected)
	}
	if c, err := task.Plan("nonsense\n"); err == nil || !c.Empty() {
		t.Errorf("Plan of nonsense = %+v, %v", c, err)
	}
}

func TestRunAndReadValidate(t *testing.T) {
	for _, task := range []tasks.Task{
		command.Run{Script: "true"},
		command.Run{Name: "a"},
		command.Run{Name: "a", Script: "true", Directory: "a"},
		command.Run{Name: "a", Script: "true", User: "a b"},
		command.Read{Script: "true"},
		command.Read{Name: "a"},
		command.Read{Name: "a", Script: "true", Environment: map[string]string{"a b": ""}},
	} {
		invalid := task.(interface{ Validate() error }).Validate()
		if _, err := task.Plan("due\n"); invalid == nil || err == nil {
			t.Errorf("%#v: Validate = %v, Plan = %v", task, invalid, err)
		}
	}
}
