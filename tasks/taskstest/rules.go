package taskstest

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// named checks the task's name, and calls Validate if the task has it.
func named(t testing.TB, task tasks.Task) {
	t.Helper()
	name := task.String()
	if name == "" || strings.ContainsAny(name, "\n\r") || name != task.String() {
		t.Errorf("String is %q, want the same single line each time", name)
	}
	if v, ok := task.(interface{ Validate() error }); ok {
		if err := v.Validate(); err != nil {
			t.Errorf("Validate: %v", err)
		}
	}
}

// planned checks that Plan is deterministic and does not panic on garbage.
func planned(t testing.TB, task tasks.Task, got string) (tasks.Change, error) {
	t.Helper()
	change, err := task.Plan(got)
	again, errAgain := task.Plan(got)
	if !reflect.DeepEqual(change, again) || fmt.Sprint(err) != fmt.Sprint(errAgain) {
		t.Errorf("Plan is not pure: %+v, %v, then %+v, %v", change, err, again, errAgain)
	}
	if err := change.Validate(); err != nil {
		t.Error(err)
	}
	for _, s := range change.Steps {
		if s.Field == "" || s.Was == s.Want {
			t.Errorf("step %q shows no difference: %q and %q", s.Field, s.Was, s.Want)
		}
		described(t, s, change.Always)
	}
	for _, nonsense := range []string{"", "\n", " ", "nonsense", "a b c d\ne", got[:len(got)/2], got + got} {
		_, _ = task.Plan(nonsense)
		declared(t, task, nonsense)
	}
	declared(t, task, got)
	return change, err
}

// declared checks that Effects, if the task has it, is deterministic and does not panic.
func declared(t testing.TB, task tasks.Task, got string) {
	t.Helper()
	d, ok := task.(tasks.Declarer)
	if !ok {
		return
	}
	if e, again := d.Effects(got), d.Effects(got); !slices.Equal(e.Reads, again.Reads) || !slices.Equal(e.Alters, again.Alters) {
		t.Errorf("Effects is not pure: it reads %v and alters %v, then %v and %v", e.Reads, e.Alters, again.Reads, again.Alters)
	}
}

// described checks a step's Op and Summary.
func described(t testing.TB, s tasks.Step, always bool) {
	t.Helper()
	switch op := s.Operation(); {
	case !slices.Contains([]tasks.Op{tasks.Create, tasks.Update, tasks.Remove, tasks.Run}, op):
		t.Errorf("step %q has the unknown Op %q", s.Field, op)
	case always && op != tasks.Run:
		t.Errorf("step %q always runs, so its Op should be %q, not %q", s.Field, tasks.Run, op)
	case op == tasks.Create && s.Want == "absent", op == tasks.Remove && s.Was == "absent":
		t.Errorf("step %q has the Op %q, but goes from %q to %q", s.Field, op, s.Was, s.Want)
	}
	if (s.Summary.Planned == "") != (s.Summary.Done == "") {
		t.Errorf("step %q has half a summary: %+v", s.Field, s.Summary)
	}
}

// noSecrets checks that no secret appears in output.
func noSecrets(t testing.TB, task tasks.Task, got string, change tasks.Change, err error) {
	t.Helper()
	secretive, ok := task.(tasks.Secretive)
	if !ok {
		return
	}
	shown := fmt.Sprintf("%v\n%+v\n%#v\n%s\n%v\n", task, task, task, got, err)
	for _, s := range change.Steps {
		shown += s.Field + "\n" + s.Was + "\n" + s.Want + "\n" + s.Summary.Planned + "\n" + s.Summary.Done + "\n"
	}
	for i, secret := range secretive.Secrets() {
		if !secret.IsZero() && strings.Contains(shown, secret.Reveal()) {
			t.Errorf("secret %d of %s is shown", i, task)
		}
	}
}

// noArguments checks that no program gets a secret of the task as an argument, because
// ps(1) shows arguments to every user of the host. The shell runs the builtins itself.
func noArguments(t testing.TB, task tasks.Task, what string, script sh.Script) {
	t.Helper()
	secretive, ok := task.(tasks.Secretive)
	if !ok {
		return
	}
	parsed, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(string(script)), what)
	if err != nil {
		return // posix reports it
	}
	builtins := []string{"printf", "echo", "export", "[", "test"}
	syntax.Walk(parsed, func(node syntax.Node) bool {
		call, ok := node.(*syntax.CallExpr)
		if !ok || len(call.Args) == 0 || slices.Contains(builtins, call.Args[0].Lit()) {
			return true
		}
		for _, word := range call.Args {
			for i, secret := range secretive.Secrets() {
				if !secret.IsZero() && strings.Contains(literal(word), secret.Reveal()) {
					t.Errorf("%s: secret %d of %s is an argument of a program", what, i, task)
				}
			}
		}
		return true
	})
}

// literal returns the text of a word, without its quotes.
func literal(word *syntax.Word) string {
	var text strings.Builder
	syntax.Walk(word, func(node syntax.Node) bool {
		switch part := node.(type) {
		case *syntax.Lit:
			text.WriteString(part.Value)
		case *syntax.SglQuoted:
			text.WriteString(part.Value)
		}
		return true
	})
	return text.String()
}
