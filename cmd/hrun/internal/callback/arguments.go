package callback

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Arguments are the command line in Ansible's terms, which plugins read from context.CLIARGS. Zero values
// stand for its defaults.
type Arguments struct {
	Playbooks, Inventories   []string
	Tags, SkipTags           []string
	Limit, StartAt           string
	Check, Diff, Step        bool
	ForceHandlers            bool
	FlushCache               bool
	Verbosity                int
	Connection, User         string
	Become                   bool
	BecomeMethod, BecomeUser string
	Forks, Timeout           int
}

// plain returns all of Ansible's keys. In place of the arguments of -e, which may be secret, it has one for each
// of their variables. Those that lead to a password or a key are always empty.
func (a Arguments) plain(extra map[string]any, mask observe.Mask) map[string]any {
	optional := func(text string) any {
		if text == "" {
			return nil
		}
		return mask(text)
	}
	assignments := []string{}
	for _, name := range slices.Sorted(maps.Keys(extra)) {
		if text, isText := extra[name].(string); isText {
			assignments = append(assignments, name+"="+text)
		} else {
			assignments = append(assignments, toJSON(object{name: extra[name]}, 0))
		}
	}
	inventories := []string{}
	for _, source := range a.Inventories {
		if !strings.Contains(source, ",") {
			source = paths.Abs(source)
		}
		inventories = append(inventories, source)
	}
	tags := a.Tags
	if len(tags) == 0 {
		tags = []string{"all"}
	}
	return object{
		"args": a.Playbooks, "inventory": inventories, "subset": optional(a.Limit), "extra_vars": assignments,
		"tags": tags, "skip_tags": append([]string{}, a.SkipTags...), "start_at_task": optional(a.StartAt),
		"check": a.Check, "diff": a.Diff, "step": a.Step, "force_handlers": a.ForceHandlers, "flush_cache": a.FlushCache,
		"verbosity": a.Verbosity, "forks": cmp.Or(a.Forks, 64), "timeout": cmp.Or(a.Timeout, 10),
		"connection": cmp.Or(a.Connection, "ssh"), "remote_user": optional(a.User),
		"become": a.Become, "become_method": cmp.Or(a.BecomeMethod, "sudo"), "become_user": optional(a.BecomeUser),

		"syntax": false, "listhosts": false, "listtasks": false, "listtags": false, "version": nil, "module_path": nil,
		"ask_pass": false, "become_ask_pass": false, "ask_vault_pass": false, "vault_ids": []string{}, "vault_password_files": []string{},
		"private_key_file": nil, "connection_password_file": nil, "become_password_file": nil,
		"ssh_common_args": nil, "ssh_extra_args": nil, "scp_extra_args": nil, "sftp_extra_args": nil,
	}
}
