package playbook

import (
	"cmp"
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Role is an Ansible role, for a stage of a Go recipe. It sees the inventory's variables and
// the host's facts, and runs its handlers when it ends. Roles do not share what they register.
type Role struct {
	Name string // or its path; it is looked for in Dir/roles, in RolesPath and in Dir
	Dir  string // where a playbook that used it would be; empty means the working directory

	// Vars is a YAML mapping, which overrides the role's and the inventory's variables. Its values are
	// templates, so put the tag !unsafe before a text that you format into it.
	Vars string

	// Become runs its tasks as root, unless they say otherwise. [recipes.Host.Become] does not.
	Become bool

	// These are as in [Playbook].
	RolesPath, CollectionsPath  []string
	LegacyValues, CheckCommands bool
}

// In reads the role, for use in the stages of p. If that fails, so does the build. The role
// cannot be part of a read-only stage or a rolling update.
func (r Role) In(p *recipes.Play) recipes.Role {
	role, err := r.load(p)
	if err != nil {
		p.AddError(fmt.Errorf("role %s: %w", r.Name, err))
		return recipes.RoleFunc(func(*recipes.Host) error { return nil })
	}
	return role
}

func (r Role) load(p *recipes.Play) (recipes.RoleFunc, error) {
	book := Playbook{
		RolesPath: r.RolesPath, CollectionsPath: r.CollectionsPath, LegacyValues: r.LegacyValues, CheckCommands: r.CheckCommands,
	}
	run := book.start(p, book.guard(p))
	tree := &project.Play{Dir: cmp.Or(r.Dir, ".")}
	run.Bridge().Add(tree.Dir, true)
	tree.Name = r.Name
	if r.Become {
		tree.Become = &value.Node{Kind: value.Boolean, Text: "true"}
	}
	included, err := run.Loader.Role(r.Name, project.RoleOptions{}, project.Origin{Play: tree})
	if err != nil {
		return nil, err
	}
	err = run.ActivateVarsPlugins()
	if err != nil {
		return nil, err
	}
	params, err := value.ParseYAML([]byte(cmp.Or(r.Vars, "{}")), value.Place{File: "Vars"})
	if err != nil {
		return nil, err
	}
	if params.Kind != value.Mapping {
		return nil, fmt.Errorf("the variables must be a mapping, not %s", params.Kind)
	}
	tree.Roles, tree.Handlers, tree.Public = included.Tasks, included.Handlers, included.Public
	play, err := run.Play(tree)
	if err != nil {
		return nil, err
	}
	if err := run.MissingGoRoles(tree); err != nil {
		return nil, err
	}
	if err := run.CheckSettings(func(*interp.Play) []inventory.Host { return nil }); err != nil {
		return nil, err
	}
	flow := play.Role(params)
	flow.Vars = r.Vars
	w := work{flow}
	return func(h *recipes.Host) error {
		play.Assign(h.Name)
		build := program.BuildOf(p.Context())
		original, listed := p.Inventory.Host(h.Name)
		if listed && !r.Become && h.Connection.Become.Enabled && !original.Connection.Become.Enabled {
			p.Warn("%s", warning.IgnoredSetting.Labelf("Host.Become does not apply to the role %s; set its field Become to run it as root", r.Name))
		}
		runsWhole := listed && build.Selects(h.Name) && !build.Listing && !p.Filtered()
		if runsWhole && run.UsesGo() {
			var rehearsal interp.Rehearsal
			rehearsal.Play(play, []string{h.Name})
			h.AddError(rehearsal.Err())
		}
		return w.On(h)
	}, nil
}
