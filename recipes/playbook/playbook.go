// Package playbook runs Ansible's playbooks and roles as they are, on hosts without Python.
//
// A [Playbook] is a recipe, and a [Role] is a role, so a Go recipe can use one that has not
// been ported:
//
//	return p.On("web", playbook.Role{Name: "geerlingguy.nginx"}.In(p), site)
package playbook

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/lacking"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Playbook is one or more playbook files, which share their facts and variables. Each play
// is a stage.
type Playbook struct {
	Files []string

	// RolesPath and CollectionsPath are searched after the playbook's own directories. Empty
	// means those of the inventory's ansible.cfg, or else where ansible-galaxy installs.
	RolesPath, CollectionsPath []string

	StartAt       string // the name of the first task to run, or a pattern for it; empty means all
	ForceHandlers bool   // a host that has failed still runs its notified handlers
	Step          bool   // ask before each task
	FlushCache    bool   // start without the facts that earlier runs have cached

	// CheckCommands makes a check run the commands that have "changed_when: false", and use
	// their output. Set it only if none of them writes. The inventory variable
	// hrun_check_commands does the same for single hosts.
	CheckCommands bool

	// LegacyValues gives templates the values of ansible-core 2.18 and earlier, where
	// "{{ 1 + 1 }}" is text. ListDifferences warns of each expression for which that matters.
	LegacyValues, ListDifferences bool

	Diff      bool // the value of ansible_diff_mode; always true for a saved plan
	Verbosity int  // the value of ansible_verbosity, which debug tasks go by

	// Ask gets the answers to vars_prompt, pause and Step. A private one must not be echoed. If
	// it is nil, prompts have their defaults, and pause does not wait for the user.
	Ask func(question string, private bool) (string, error)
}

// Build reads the playbooks and their roles, and reports what is wrong with them.
func (b Playbook) Build(p *recipes.Play) error {
	if len(b.Files) == 0 {
		return errors.New("no playbook is named")
	}
	b.Diff = b.Diff || program.BuildOf(p.Context()).ForPlan
	run := b.start(p, b.guard(p))
	var trees []*project.Play
	var faults error
	for _, file := range b.Files {
		plays, err := run.Playbook(file)
		trees, faults = append(trees, plays...), errors.Join(faults, err)
	}
	if faults != nil {
		return faults
	}
	checks := newPreflight(run)
	for i, tree := range trees {
		play, err := run.Play(tree)
		if err != nil {
			return err
		}
		hosts, err := play.Hosts()
		if err != nil && i == 0 { // the hosts of a later play may depend on an earlier one
			return err
		}
		s := p.Stage(play.Name, hosts, work{checks.add(p, tree, hosts, play)})
		s.Serial, err = batches(play.Serial)
		if err != nil {
			return tree.Serial.Place.Errorf("%w", err)
		}
		if s.Serial != nil {
			s.MaxFail = recipes.Percent(100) // the play has Ansible's rule
		}
	}
	if err := checks.report(p, b.StartAt); err != nil {
		return err
	}
	return run.CheckSettings(checks.hostsOf)
}

// guard returns what stops the run where a setting that hrun lacks would matter. It is nil for
// a listing and for "hrun exec".
func (b Playbook) guard(p *recipes.Play) *lacking.Guard {
	build := program.BuildOf(p.Context())
	if build.Listing || build.AdHoc {
		return nil
	}
	_, config := roster.Unwrap(p.Inventory.Roster(inventory.Host{})).Config()
	return lacking.New(config.Playbook.Lacking, b.LegacyValues || config.Playbook.LegacyValues)
}

// start returns a run without plays. Without a guard, it only warns of the settings that hrun lacks.
func (b Playbook) start(p *recipes.Play, guard *lacking.Guard) *interp.Run {
	_, config := roster.Unwrap(p.Inventory.Roster(inventory.Host{})).Config()
	settings := config.Playbook
	for _, warning := range settings.Warnings {
		p.Warn("%s", warning)
	}
	if settings.Err != nil {
		p.AddError(settings.Err)
	}
	if len(b.RolesPath) == 0 {
		b.RolesPath = settings.RolesPath
	}
	if len(b.CollectionsPath) == 0 {
		b.CollectionsPath = settings.CollectionsPath
	}
	b.LegacyValues = b.LegacyValues || settings.LegacyValues
	if b.ForceHandlers {
		settings.Keywords = slices.DeleteFunc(slices.Clone(settings.Keywords), func(e value.Entry) bool { return e.Key == "force_handlers" })
	}
	build := program.BuildOf(p.Context())
	return interp.New(interp.Options{
		Context: guard.In(p.Context()), Inventory: p.Inventory, Localhost: localhost(p.Inventory),
		RolesPath: b.RolesPath, CollectionsPath: b.CollectionsPath, Settings: settings, FlushCache: b.FlushCache,
		GoRoles: goRoles(p), StartAt: b.StartAt, ForceHandlers: b.ForceHandlers, Step: b.Step, Ask: b.Ask,
		LegacyValues: b.LegacyValues, ListDifferences: b.ListDifferences, Diff: b.Diff, Verbosity: b.Verbosity,
		CheckCommands: b.CheckCommands || build.CheckCommands, FirstStage: len(p.Stages),
		PlanAge: build.PlanAge, ForPlan: build.ForPlan,
		Reviewed: build.SyntaxCheck && len(roster.Hosts(p.Inventory)) > 0,
		Warn:     func(warning string) { p.Warn("%s", warning) },
		Conceal:  func(secret string) { p.Conceal(sh.NewSecret(secret)) },
	})
}

// localhost returns the host that Ansible implies. Runs for other inventories can use it at
// the same time, unless this one manages the control node.
func localhost(inv *inventory.Inventory) inventory.Host {
	h := inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	withVars, _ := roster.Unwrap(inv.Roster(h)).Host(h.Name) // they may set its state directory
	h.Connection.State = withVars.Connection.State
	if slices.ContainsFunc(roster.Hosts(inv), func(other inventory.Host) bool {
		return other.Connection.Kind == inventory.Local && other.Connection.State == h.Connection.State
	}) {
		return h
	}
	return recipes.Scoped(inv, h)
}

// work is the role that gives a host a whole play. Its Flow method tells the stage that the
// play chooses its hosts when it starts.
type work struct{ flow program.Flow }

func (w work) Flow() program.Flow { return w.flow }

func (w work) On(h *recipes.Host) error {
	h.Task(w.flow)
	return nil
}

// batches converts the sizes of serial. One that is not positive means all remaining hosts.
func batches(sizes []string) (all recipes.Batches, err error) {
	for _, size := range sizes {
		digits, percent := strings.CutSuffix(strings.TrimSpace(size), "%")
		switch n, err := strconv.Atoi(digits); {
		case err != nil:
			return nil, fmt.Errorf("serial must be a number of hosts or a percentage, not %q", size)
		case percent && n < 100:
			all = append(all, recipes.Percent(max(n, 1)))
		case percent || n <= 0:
			all = append(all, recipes.Percent(100))
		default:
			all = append(all, recipes.Hosts(n))
		}
	}
	return all, nil
}
