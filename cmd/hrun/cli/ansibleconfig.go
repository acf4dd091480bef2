package cli

import (
	"cmp"
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/plan"
)

// project says where the settings and variables are that no flag names. Either field may
// be empty.
type project struct {
	dir    string // the working directory, with group_vars and host_vars
	config string // ansible.cfg
}

// saveIn records the project, so that the plan can be applied from any directory.
func (p *project) saveIn(made *plan.Plan) {
	if p.dir != "" {
		made.Dir, made.Config = whole(p.dir), p.config
	}
}

// projectOf returns the project of a plan. Anyone may have written an untrusted one.
func projectOf(made plan.Plan, trusted bool) *project {
	if !trusted {
		return &project{}
	}
	return &project{made.Dir, made.Config}
}

// configure reads ansible.cfg and the ANSIBLE_* variables once, and takes the inventory
// from them if there is no -i. They do not apply to a program's own inventory.
func (f *inventoryFlags) configure(ctx context.Context, p *Program) error {
	if f.config != nil {
		return nil
	}
	if f.config = new(inventory.Config); p.ownInventory(f.files) {
		f.project = &project{}
		return nil
	}
	from := inventory.Sources{Context: input.WithWatch(ctx, f.watch), Warn: p.warn}
	if f.project == nil {
		f.project = &project{".", from.FindConfig(p.Getenv)}
	}
	config, err := from.ReadConfig(f.project.config, p.Getenv)
	if err != nil {
		return err
	}
	if *f.config = config; len(f.files) == 0 {
		f.files = config.Inventory
	}
	return nil
}

// tellConfig says with -v which settings were read, and from where.
func (f *inventoryFlags) tellConfig(p *Program) {
	if cmp.Or(f.given("verbose"), "0") == "0" {
		return
	}
	for _, s := range f.config.Settings {
		_ = p.note("default %s = %s (from %s)", s.Name, p.masked(printable(s.Value)), s.Source)
	}
}

// given returns the value of another flag of the command, or "".
func (f *inventoryFlags) given(name string) string {
	if f.flags == nil || !f.flags.Changed(name) {
		return ""
	}
	return f.flags.Lookup(name).Value.String()
}

// playDirs returns the directories that stand for a playbook's, weakest first.
func (f *inventoryFlags) playDirs() []string {
	if f.project.dir == "" {
		return f.recipeDirs
	}
	return slices.Concat([]string{f.project.dir}, f.recipeDirs)
}

// withDefaults returns the flags with the settings of ansible.cfg in place of unset ones.
func (f connectionFlags) withDefaults(c *inventory.Config) *connectionFlags {
	if !f.connects {
		return &f
	}
	f.forks, f.timeout = cmp.Or(f.forks, forks(c.Forks)), cmp.Or(f.timeout, seconds(c.Timeout))
	f.askPass = f.askPass || c.AskPass
	if !f.askBecomePass && f.becomePasswordFile == "" {
		if f.askBecomePass = c.AskBecomePass; !c.AskBecomePass {
			f.becomePasswordFile = c.BecomePasswordFile
		}
	}
	return &f
}
