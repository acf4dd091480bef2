package convertcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convertcmd/plans"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// side is the original or the port.
type side struct {
	name    string // "role", "playbook" or "port"
	recipes []recipes.Recipe
	play    *value.Node       // that calls the role; nil for a playbook
	replace map[string]string // the directory of the port, by that of the role

	job      *runner.Job
	check    plans.Check
	problems []report.Event
}

// comparePlans checks the source and the port, and reports how their plans differ.
func (f *convertFlags) comparePlans(ctx context.Context, in *invocation.Invocation, src source) error {
	if len(f.inventory.Files) == 0 && in.Config.Inventory == nil && src.dir != "" {
		return flags.MissingInventory(in)
	}
	if info, err := os.Stat(f.dir); err != nil || !info.IsDir() || resolved(f.dir) == resolved(src.shown()) {
		return cmderr.Usagef("-o %s must be the directory of the Go code", f.dir)
	}
	if ignored := src.loader.IgnoredGo(resolved(f.dir)); ignored != "" && src.dir != "" { // it would prove nothing about the Go code
		return errors.New(ignored)
	}
	if src.site != "" && !src.siteMayCall() {
		return fmt.Errorf("%s does not call %s, so there is nothing to compare", src.site, src.shown())
	}
	if err := f.switchProgram(ctx, in, src); err != nil {
		return err
	}
	f.inventory.RecipeDirs = []string{"."}
	if src.dir == "" {
		f.inventory.RecipeDirs = in.Config.Catalog.SourceDirs([]string{asPath(f.dir)})
		f.inventory.Playbooks = []string{src.name}
	} else if src.site != "" {
		f.inventory.RecipeDirs = nil
		f.inventory.Playbooks = []string{src.site}
	}
	f.inventory.OnlyPlaybooks = true
	inv, o, err := flags.Options(ctx, in, &f.inventory, &f.connection)
	if err != nil {
		return err
	}
	o.Limit = f.limit
	sides, err := f.sides(in, inv, src)
	if err != nil {
		return err
	}
	if f.checkCommands {
		ctx = program.WithBuild(ctx, func(b *program.Build) { b.CheckCommands = true })
	}
	client := runner.New(inv, in.Config.Adjust(o))
	for _, s := range sides { // both, before any host is contacted
		s.job, err = client.Preview(program.WithBuild(ctx, s.setOptions), s.recipes...)
		if err != nil {
			return in.SwitchForRoles(ctx, err)
		}
		in.Mask(s.job.Secrets)
	}
	var failed error
	for _, s := range sides {
		failed = errors.Join(failed, s.run(ctx, in))
		if ctx.Err() != nil {
			return failed
		}
	}
	failed = errors.Join(failed, f.printProblems(ctx, in, sides))
	return cmp.Or(failed, newComparison(sides, f, in).report())
}

// sides returns what to check. For a role, that is the same playbook twice, once with the port in the
// place of the role's directory.
func (f *convertFlags) sides(in *invocation.Invocation, inv *inventory.Inventory, src source) ([2]*side, error) {
	book := []recipes.Recipe{recipes.Named{Name: src.shown(), Recipe: playbook.Playbook{Files: []string{src.name}}}}
	original, port := &side{name: src.kind(), recipes: book}, &side{name: "port", recipes: book}
	if src.dir == "" {
		var err error
		port.recipes, err = in.Config.Catalog.Decode(inv, []string{asPath(f.dir)}, f.limit)
		return [2]*side{original, port}, err
	}
	port.replace = map[string]string{src.dir: paths.Real(f.dir)}
	if src.site != "" {
		original.recipes = []recipes.Recipe{recipes.Named{Name: src.site, Recipe: playbook.Playbook{Files: []string{src.site}}}}
		port.recipes = original.recipes
		return [2]*side{original, port}, nil
	}
	play := value.Node{Kind: value.Mapping, Pairs: []value.Entry{
		value.Pair(value.Place{}, "hosts", value.Node{Kind: value.Text, Text: "all"}),
		value.Pair(value.Place{}, "roles", value.Node{Kind: value.List, Items: []value.Node{{Kind: value.Text, Text: src.name}}}),
	}}
	original.play = &play
	port.play = &play
	return [2]*side{original, port}, nil
}

func (s *side) setOptions(b *program.Build) {
	b.InlinePlay = s.play
	b.ReplaceRoles = s.replace
	b.OnPlanned = s.check.Add
}

// run checks the side, and keeps the events that explain a failure.
func (s *side) run(ctx context.Context, in *invocation.Invocation) error {
	ctx = program.WithBuild(ctx, s.setOptions)
	_, err := s.job.Check(ctx, &s.check, report.Func(func(e report.Event) {
		switch {
		case e.Kind == report.Warning:
			in.Warn(e.Warning)
		case e.Kind == report.Host, e.Kind == report.NewHostKey, e.Kind == report.Task && e.Result == report.Failed:
			s.problems = append(s.problems, e)
		}
	}))
	return err
}

// printProblems reports the failures of each check as a run would.
func (f *convertFlags) printProblems(ctx context.Context, in *invocation.Invocation, sides [2]*side) (err error) {
	sides[1].problems = slices.DeleteFunc(sides[1].problems, func(e report.Event) bool {
		return e.Kind == report.Host && slices.ContainsFunc(sides[0].problems, func(first report.Event) bool { return first.Kind == e.Kind && first.Host == e.Host })
	})
	for _, s := range sides {
		if len(s.problems) == 0 {
			continue
		}
		out := output.Opened(f.output.Reporter(ctx, in, human.Options{Hosts: s.job.Hosts()}), in.WithName)
		for _, e := range s.problems {
			e.Stage = fmt.Sprintf("check of the %s", s.name)
			out.Report(e)
		}
		if err = errors.Join(err, out.Close()); !f.output.JSON() {
			err = errors.Join(err, printText(in, "\n"))
		}
	}
	return err
}

// hosts returns those of either side, in order.
func hosts(sides [2]*side) []string {
	all := sides[0].job.Hosts()
	for _, name := range sides[1].job.Hosts() {
		if !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}

// switchProgram replaces the process with one that has the port, before any password is asked for.
func (f *convertFlags) switchProgram(ctx context.Context, in *invocation.Invocation, src source) error {
	if src.dir == "" {
		return in.SwitchProgram(ctx, []string{src.name, asPath(f.dir)})
	}
	return in.SwitchForRole(ctx, paths.Real(f.dir))
}
