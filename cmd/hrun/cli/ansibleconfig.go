package cli

import (
	"cmp"
	"context"
	"fmt"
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
	f.askBecomePass = f.askBecomePass || c.AskBecomePass && f.becomePasswordFile == ""
	return &f
}

// withPasswordFiles gives the passwords of ansible.cfg to the hosts that have none, unless
// the flags supply one.
func (f *inventoryFlags) withPasswordFiles(ctx context.Context, p *Program, inv *inventory.Inventory, flags *connectionFlags) (_ *inventory.Inventory, err error) {
	if !flags.connects {
		return inv, nil
	}
	if f.config.File != "" { // it may have changed since a plan was saved
		ctx = input.WithWatch(ctx, f.watch)
	}
	var got passwords
	if file := f.config.LoginPasswordFile; file != "" && !flags.askPass {
		if got.login, err = passwordIn(ctx, file); err != nil {
			return nil, fmt.Errorf("connection_password_file: %w", err)
		}
	}
	if file := f.config.BecomePasswordFile; file != "" && !flags.askBecomePass && flags.becomePasswordFile == "" {
		if got.become, err = passwordIn(ctx, file); err != nil {
			return nil, usagef("become_password_file: %w", err)
		}
	}
	p.mask(got.secrets)
	return inv.Map(func(h inventory.Host) inventory.Host {
		lacks := func(names ...string) bool {
			return !slices.ContainsFunc(names, func(name string) bool { _, set := h.Vars[name]; return set })
		}
		if c := &h.Connection; c.Password == "" && lacks("ansible_password", "ansible_ssh_pass", "ansible_ssh_password") {
			c.Password = got.login
		}
		if c := &h.Connection.Become; c.Password == "" && lacks("ansible_become_password", "ansible_become_pass", "ansible_sudo_pass") {
			c.Password = got.become
		}
		return h
	}), nil
}
