package playbook

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks"
)

// Call appends a call of an Ansible module to the host's work, like [recipes.Host.Task]. The module
// runs as in a playbook: in hrun if that implements it, and otherwise in ansible-core.
//
//	playbook.Call(h, "community.general.ufw", `{rule: allow, port: "{{ app_port }}"}`, &r).Notify(reload)
//
// Args is the YAML that would follow the module's name. Its templates are evaluated as by
// [vars.Render], so pass Go values in a struct, and do not format them into the text. Local files
// are looked for next to the calling Go file, as next to a playbook. A script of several lines must
// start with "|", since YAML would join them.
//
// The task is called "module NAME", followed by its argument name, path or dest. The Stdout of its
// [recipes.Result] is what a playbook would register, in JSON, and Status is its rc. A check does
// not know the result of a call that would change something. [recipes.Step.Retry] keeps its delay
// constant. The call cannot be part of a read-only stage, or of [recipes.Host.RollingUpdate].
//
// On a simulated host, a call changes something the first time and whenever its arguments differ,
// unless its module only reads or runs a command. World.Outputs sets its result. The call fails for a
// syntax error or an unknown filter in one of the recipe's templates, and for a missing file that it names
// literally in the recipe's directory. It does not fail for what a deployment may supply, such as a variable.
func Call(h *recipes.Host, module, args string, values ...vars.Struct) recipes.Step {
	_, file, line, _ := runtime.Caller(1)
	noteCaller(h, program.CallSite())
	task, err := newCall(h, interp.Invocation{Action: module, Place: value.Place{File: file, Line: line}}, args, values)
	switch {
	case err == nil:
		return h.Task(task)
	case errors.Is(err, program.ErrIncomplete):
		h.AddError(err)
	default:
		h.AddError(&program.InputError{Err: fmt.Errorf("module %s: %w", module, err)})
	}
	return h.Task(program.Flow{Name: "module " + module, Call: &program.Call{}}) // it never runs
}

// calls is what the calls of one play share. As for any Go task, there are always diffs, and the
// reporter decides whether to show them.
type calls struct {
	run   *interp.Run
	plays map[string]*interp.Play // by the key of their stand-in
}

func newCall(h *recipes.Host, s interp.Invocation, args string, values []vars.Struct) (tasks.Task, error) {
	sc, err := scope.Of(h)
	if err != nil {
		return nil, err
	}
	p := program.PlayOf(h)
	sc.SearchFrom(s.Place.File, s.Place.Line)
	s.Dir = program.SourceDir(p.Context(), p.Inventory, s.Place.File)
	s.Place.File = filepath.Join(s.Dir, filepath.Base(s.Place.File))
	s.Become, s.Late = h.Connection.Become.Enabled, program.Built(p.Context())
	given, err := evaluate(h, sc, &s, args, values)
	if sc.Incomplete {
		return nil, program.ErrIncomplete
	} else if err != nil {
		return nil, err
	}

	if joinsCommands(s.Action, args) {
		p.Warn("%s", warning.JoinedLines.Labelf("%s:%d: YAML joins the lines of this %s call into one command; "+
			`start the text with "|" to keep them apart, or with ">" to join them`, filepath.Base(s.Place.File), s.Place.Line, s.Action))
	}

	if b := hosting(h); b != nil {
		own, err := sc.Rank(scope.Fields(values...))
		return b.call(s, own), err
	}
	all := program.PerBuild(p.Context(), p, func() *calls { return &calls{Playbook{Diff: true}.start(p, nil), map[string]*interp.Play{}} })
	stand := all.standIn(s, given)
	key := fmt.Sprint(stand.Key, s.Place, s.Become, s.Late)
	if s.Facts != nil {
		key += h.Name
	}
	play := all.plays[key]
	if play == nil {
		if play, err = all.add(p, s); err != nil {
			return nil, err
		}
		all.plays[key] = play
	}
	play.Assign(h.Name)
	run := func(ctx context.Context, d program.Driver, around *program.Surroundings) (program.Result, bool, error) {
		return play.Call(ctx, d, &h.Host, around)
	}
	call := &program.Call{Run: run, StandIn: stand, Data: stand.Key, Values: []value.Node{s.Args, s.Vars}}
	return program.Flow{Name: stand.Title, Sharing: play, Call: call}, nil
}

// evaluate sets the arguments of a call, and what its module needs to evaluate templates itself.
func evaluate(h *recipes.Host, sc *scope.Scope, s *interp.Invocation, args string, values []vars.Struct) (*jinja.Dict, error) {
	written, err := value.ParseYAML([]byte(decode.Unindented(args)), value.Place{File: "the arguments"})
	switch {
	case err != nil:
	case written.Kind == value.Null:
		written.Kind = value.Mapping
	case written.Kind == value.Text:
		written, err = project.ParseFreeForm(s.Action, written.Text, s.Place)
	case written.Kind != value.Mapping:
		err = fmt.Errorf("the arguments must be a mapping, not %s", written.Kind)
	}
	if err != nil {
		return nil, err
	}
	fields := scope.Fields(values...)
	ranked, err := sc.Rank(fields)
	if err != nil {
		return nil, err
	}
	view, own, err := sc.With(ranked, fields)
	if err != nil {
		return nil, err
	}
	given, err := view.Value(written.At(s.Place))
	if err != nil {
		return nil, err
	}
	s.Unevaluated = written
	s.Args = ansible.Written(given).At(s.Place)
	if project.ShortName(s.Action) == "template" && sc.Walk == nil {
		s.Vars = own
		for _, e := range own.Pairs {
			_, fromGo := ranked.Locals.Lookup(e.Key)
			switch {
			case !fromGo:
			case view.Extra(e.Key):
				s.AboveExtra = append(s.AboveExtra, e.Key)
				warnOfHiddenExtra(h, sc, s.Place, e)
			case view.IsMagic(e.Key): // the file may mean either
				program.PlayOf(h).Warn("%s", warning.PlaybookTask.Labelf("%s:%d: in the template file, %s is Ansible's own variable, and not the value from Go; "+
					"to use that, give it another name", filepath.Base(s.Place.File), s.Place.Line, e.Key))
			}
		}
		s.Facts, err = sc.Facts()
	}
	return given.(*jinja.Dict), err
}

// warnOfHiddenExtra takes a Go value that outranks an extra variable. That is compared as it is written, since its
// templates may have effects. Either value may be a secret, so the warning has neither.
func warnOfHiddenExtra(h *recipes.Host, sc *scope.Scope, at value.Place, own value.Entry) {
	extra, _, err := sc.View(ansible.Ranked{}).Declaration(own.Key)
	if err != nil || !spellsSame(extra, own.Value) {
		program.PlayOf(h).Warn("%s", warning.IgnoredSetting.Labelf("%s:%d: the template file gets %s from Go, so the extra variable %[3]s has no effect on it; "+
			"to use that, pass a field as vars.Bind has set it", filepath.Base(at.File), at.Line, own.Key))
	}
}

// spellsSame ignores the types of scalars, since -e NAME=1 gives a text.
func spellsSame(a, b value.Node) bool {
	if a.Kind < value.List && b.Kind < value.List {
		return a.Text == b.Text
	}
	differs := func(e value.Entry) bool {
		other, found := b.Get(e.Key)
		return !found || !spellsSame(e.Value, other)
	}
	return a.Kind == b.Kind && slices.EqualFunc(a.Items, b.Items, spellsSame) && len(a.Pairs) == len(b.Pairs) && !slices.ContainsFunc(a.Pairs, differs)
}

// joinsCommands reports whether arguments look like a script, but are a plain scalar that spans lines.
func joinsCommands(action, args string) bool {
	text := strings.TrimSpace(args)
	if !slices.Contains([]string{"shell", "command", "raw"}, project.ShortName(action)) || strings.IndexAny(text, "|>") == 0 {
		return false
	}
	written, _ := value.ParseYAML([]byte(decode.Unindented(args)), value.Place{}) // it has been evaluated
	return written.Kind == value.Text && strings.Contains(text, "\n")
}

// add checks a call, as the preflight does a playbook, and adds it to the run.
func (all *calls) add(p *recipes.Play, s interp.Invocation) (*interp.Play, error) {
	all.run.Bridge().Add(s.Dir, true)
	play, err := all.run.Invoke(s)
	if err != nil {
		return nil, err
	}
	checks := newPreflight(all.run)
	checks.plays, checks.walker.Selects = []*project.Play{s.Tree()}, func([]string) bool { return true }
	return play, checks.report(p, "")
}

func (all *calls) standIn(s interp.Invocation, given *jinja.Dict) interp.StandIn {
	name := project.ShortName(s.Action)
	stand := all.run.StandInFor(name)
	stand.Title = titleOf(s)
	if name == "copy" {
		stand.Typed = typedCopy(given)
	}
	sum := sha256.New()
	value.Node{Kind: value.List, Items: []value.Node{ansible.Written(s.Action), s.Args, s.Vars}}.At(value.Place{}).Fingerprint(sum)
	stand.Key = fmt.Sprintf("%x", sum.Sum(nil))
	stand.Args, _ = jinja.ToJSON(given) // they are final values
	return stand
}

func titleOf(s interp.Invocation) string {
	title := "module " + project.ShortName(s.Action)
	for _, key := range []string{"name", "path", "dest"} {
		if subject, _ := s.Args.Get(key); subject.Text != "" && !strings.ContainsAny(subject.Text, "\n{") {
			return title + " " + subject.Text
		}
	}
	return title
}
