package recipes

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/pausedbuild"
	"github.com/hrun-dev/hrun/internal/program/reuse"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A Recipe assigns roles to hosts, in stages. Its exported fields are its
// parameters; with the hrun command or [Bind], a zero field gets the inventory's
// value, or else the default.
type Recipe interface {
	Build(*Play) error
}

// A Role configures a host for one purpose by appending tasks and handlers to
// it.
type Role interface {
	On(*Host) error
}

// RoleFunc adapts a function to the [Role] interface.
type RoleFunc func(*Host) error

// On calls f.
func (f RoleFunc) On(h *Host) error { return f(h) }

// Secrets stores values that are generated once and reused by later runs.
type Secrets interface {
	// Secret returns the named secret. If it does not exist, Secret generates and
	// stores size random bytes, which are not text; see [Play.Password].
	Secret(name string, size int) (sh.Secret, error)
}

// Play is the result of building recipes for an inventory: a list of stages.
type Play struct {
	Inventory *inventory.Inventory
	Secrets   Secrets // if nil, recipes need their secrets as parameters; see [Play.KnownSecrets]

	Stages   []*Stage
	Warnings []string // see [Play.Warn]

	// Unreachable is the policy for unreachable hosts in the current recipe. A
	// stage can override it.
	Unreachable Unreachable

	ctx           context.Context
	faults        *multierror.Error
	known         Facts
	past          program.Past
	paused        *pausedbuild.Build    // nil for an ordinary build
	outlines      map[*Host]hostOutline // see [Play.recognize]
	asked         asked
	filter        Filter
	tags          []string      // sorted
	moreTags      bool          // a flow may have tags that only the run will show
	aside         *aside        // while a variant of a recipe is being built
	otherVariants func()        // builds those that are left; see [Play.pauseDuringStage]
	given         secret.Set    // secrets in parameters and variables
	fields        reuse.Tracker // nil once the play is built
	shared        sharedValues

	recipe Recipe // that is being built, as the run has got it
	built  []builtRecipe
	final  bool // see [Play.RefuseUndo]

	gaveResult bool            // [Play.Result] has returned one
	hasAfter   map[string]bool // the hosts whose work has called [Host.After]

	secretive atomic.Bool // a parameter or decoded variable holds a secret, possibly empty

	expansion sync.Mutex // held while a function of [Host.After] runs
	running   runningCalls
	names     sharedNames
}

// Context returns the context of the run, for a recipe that waits for something on the
// control node. It is never nil.
func (p *Play) Context() context.Context {
	if p.ctx == nil {
		return context.Background()
	}
	return p.ctx
}

// AddError records an error in the recipe, unless it is nil. The build continues, and
// then fails with all recorded errors.
func (p *Play) AddError(err error) {
	if err == nil {
		return
	}
	if program.Built(p.Context()) && !p.running.hasAfter() { // [Host.expand] takes the errors of those
		p.running.fail(nil, err)
	}
	p.faults = multierror.Append(p.faults, err)
}

// nameOf returns a recipe's package name, followed by its type name unless that
// is Recipe.
func nameOf(r Recipe) string {
	if v, ok := r.(perHost); ok {
		return v.variable
	}
	return strings.TrimSuffix(strings.TrimPrefix(fmt.Sprintf("%T", r), "*"), ".Recipe")
}

// Build runs the recipes in order and returns the play, or all errors as a
// [*multierror.Error]. If a recipe needs facts, Build returns a [*NeedsError];
// see [BuildKnowing].
func Build(inv *inventory.Inventory, secrets Secrets, rs ...Recipe) (*Play, error) {
	p, err := BuildKnowing(nil, inv, secrets, rs...)
	if err != nil {
		return nil, err
	}
	if needs := p.Needs(); len(needs) > 0 {
		return nil, &NeedsError{Needs: needs, unasked: true}
	}
	return p, nil
}

// BuildKnowing is like [Build], with facts that were already gathered. If the
// play has [Play.Needs], do not run it: gather them and build it again, as the
// runner's Apply does.
func BuildKnowing(known Facts, inv *inventory.Inventory, secrets Secrets, rs ...Recipe) (*Play, error) {
	return BuildContext(context.Background(), known, inv, secrets, rs...)
}

// BuildContext is [BuildKnowing] with the context that [Play.Context] returns.
func BuildContext(ctx context.Context, known Facts, inv *inventory.Inventory, secrets Secrets, rs ...Recipe) (*Play, error) {
	return Filter{}.Build(ctx, known, inv, secrets, rs...)
}

func (p *Play) build(rs []Recipe) error {
	p.fields = reuse.Tracker{}
	for _, r := range rs {
		from, sound := len(p.Stages), p.faults == nil
		p.Unreachable = Unreachable{}
		p.final = false
		name, r := unwrap(r)
		p.recipe = r
		p.giveRecipe(r)
		if err := p.buildAudited(name, r); err != nil {
			if !strings.HasSuffix(name, ".yml") && !strings.HasSuffix(name, ".yaml") { // a playbook's errors name their own file
				err = fmt.Errorf("recipe %s: %w", name, err)
			}
			p.faults = multierror.Append(p.faults, err)
		}
		for _, s := range p.Stages[from:] {
			p.finish(s)
		}
		waits := sound && p.awaitLocalFile(from)
		if waits {
			break
		}
		if sound && p.faults != nil {
			p.hintAtLocalStage(from)
		}
	}
	p.fields = nil
	p.warnOfSharedFields()
	p.names = sharedNames{} // a recipe may have replaced handlers
	for _, s := range p.Stages {
		p.check(s)
	}
	p.recognizeAll()
	p.allowPlaceholders()
	if p.faults.ErrorOrNil() != nil {
		return p.maskFaults()
	}
	return nil
}

// finish applies the recipe's defaults to a stage.
func (p *Play) finish(s *Stage) {
	if !s.Unreachable.IsSet() {
		s.Unreachable = p.Unreachable
	}
	s.final = p.final
	p.declareTags(s.Tags)
}

// RefuseUndo declares that the current recipe is not to be undone, because only the recipe itself can
// make its changes in a safe order, as in a cluster. "hrun undo" then refuses a run in which it has changed
// something, and says to revert the inventory and apply. After a lockout, a host still restores the
// recipe's files, but leaves its handlers pending.
func (p *Play) RefuseUndo() { p.final = true }
