package flags

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/plan"
)

// project says where the settings and variables are that no flag names. Either field may
// be empty.
type project struct {
	dir    string // the working directory, with group_vars and host_vars
	config string // ansible.cfg
}

// SaveProject records the project, so that the plan can be applied from any directory.
func (f *Inventory) SaveProject(saved *plan.Plan) {
	if f.project.dir != "" {
		saved.Dir, saved.Config = paths.Abs(f.project.dir), f.project.config
	}
}

// Project returns the directory whose variables are read, and the ansible.cfg. Either may be empty.
func (f *Inventory) Project() (dir, config string) {
	if f.project == nil {
		return "", ""
	}
	return f.project.dir, f.project.config
}

// UsePlan selects the inventory of a plan and, if the plan is trusted, its project.
func (f *Inventory) UsePlan(saved plan.Plan, trusted bool) {
	f.Files, f.project = saved.Inventory, &project{}
	if trusted {
		f.project = &project{saved.Dir, saved.Config}
	}
}

// Configure reads ansible.cfg and the ANSIBLE_* variables once, and takes the inventory
// from them if there is no -i. They do not apply to a program's own inventory.
func (f *Inventory) Configure(ctx context.Context, in *invocation.Invocation) error {
	if f.config != nil {
		return nil
	}
	if f.Connection != "" && (in.Config.OwnInventory(f.Files) || !slices.Contains(connkind.Names(), f.Connection[strings.LastIndexByte(f.Connection, '.')+1:])) {
		return cmderr.Usagef("--connection must be %s, and does not apply to a program's own inventory", connkind.Listed)
	}
	f.config = new(inventory.Config)
	if in.Config.OwnInventory(f.Files) {
		f.project = &project{}
		return nil
	}
	from := inventory.Sources{Context: input.WithWatch(ctx, f.Watch), Warn: in.Warn}
	if f.project == nil {
		f.project = &project{".", from.FindConfig(in.Config.Getenv)}
	}
	config, err := from.ReadConfig(f.project.config, f.getenv(in))
	if err != nil {
		return err
	}
	*f.config = config
	if len(f.Files) == 0 {
		f.Files = config.Inventory
	}
	return nil
}

// Settings returns those of ansible.cfg for playbooks, without reading the inventory.
func (f *Inventory) Settings(ctx context.Context, in *invocation.Invocation) (ansiblecfg.Playbook, error) {
	if err := f.Configure(ctx, in); err != nil {
		return ansiblecfg.Playbook{}, err
	}
	empty, err := inventory.Sources{Context: ctx, Config: *f.config}.Load()
	if err != nil {
		return ansiblecfg.Playbook{}, err
	}
	_, config := roster.Unwrap(empty.Roster(inventory.Host{})).Config()
	return config.Playbook, config.Playbook.Err
}

// printConfig prints with -v which settings were read, and from where.
func (f *Inventory) printConfig(in *invocation.Invocation) {
	if cmp.Or(f.given("verbose"), "0") == "0" {
		return
	}
	for _, s := range f.config.Settings {
		_ = in.Note("default %s = %s (from %s)", s.Name, in.Masked(printable.Text(s.Value)), s.Source)
	}
}

// given returns the value of another flag of the command, or "".
func (f *Inventory) given(name string) string {
	if f.flags == nil || !f.flags.Changed(name) {
		return ""
	}
	return f.flags.Lookup(name).Value.String()
}

// playDirs returns the directories that stand for a playbook's, weakest first.
func (f *Inventory) playDirs(in *invocation.Invocation) []string {
	dirs := slices.Concat(f.RecipeDirs, f.playbookDirs(in))
	if f.project.dir == "" || f.OnlyPlaybooks {
		return dirs
	}
	return slices.Concat([]string{f.project.dir}, dirs)
}

// withDefaults returns the flags with the settings of ansible.cfg in place of unset ones.
func (f Connection) withDefaults(c *inventory.Config) *Connection {
	if !f.connects {
		return &f
	}
	f.forks, f.timeout = cmp.Or(f.forks, forks(c.Forks)), cmp.Or(f.timeout, seconds(c.Timeout))
	f.askPass = f.askPass || c.AskPass
	f.askBecomePass = f.askBecomePass || c.AskBecomePass && !f.LoginOnly && f.becomePasswordFile == ""
	return &f
}

// withPasswordFiles gives the passwords of ansible.cfg to the hosts that have none, unless
// the flags supply one.
func (f *Inventory) withPasswordFiles(ctx context.Context, in *invocation.Invocation, inv *inventory.Inventory, flags *Connection) (_ *inventory.Inventory, err error) {
	if !flags.connects {
		return inv, nil
	}
	if f.config.File != "" { // it may have changed since a plan was saved
		ctx = input.WithWatch(ctx, f.Watch)
	}
	got := f.answers
	if file := f.config.LoginPasswordFile; file != "" && !flags.askPass {
		got.login, err = passwordIn(ctx, file)
		if err != nil {
			return nil, fmt.Errorf("connection_password_file: %w", err)
		}
	}
	if file := f.config.BecomePasswordFile; file != "" && !flags.askBecomePass && flags.becomePasswordFile == "" {
		got.become, err = passwordIn(ctx, file)
		if err != nil {
			return nil, cmderr.Usagef("become_password_file: %w", err)
		}
	}
	in.Mask(got.secrets)
	if got.login == "" && got.become == "" {
		return inv, nil
	}
	return inv.Map(func(h inventory.Host) inventory.Host {
		lacks := func(names ...string) bool {
			return !slices.ContainsFunc(names, func(name string) bool { _, set := h.Vars[name]; return set })
		}
		if c := &h.Connection; c.Password == "" && lacks("ansible_password", "ansible_ssh_pass", "ansible_ssh_password") {
			c.Password = got.login
		}
		if c := &h.Connection.Become; c.Password == "" && lacks("ansible_become_password", "ansible_become_pass", "ansible_"+cmp.Or(c.Method, "sudo")+"_pass") {
			c.Password = got.become
		}
		return h
	}), nil
}
