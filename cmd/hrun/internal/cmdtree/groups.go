package cmdtree

import (
	"slices"
	"strings"
)

// group is a heading in the help, with the names of its commands or flags in their order.
type group struct{ title, names string }

func commandGroups() []group {
	return []group{
		{"Configure hosts", "init apply plan undo"},
		{"Work on hosts", "exec ssh facts handlers"},
		{"Look things up", "log blame inventory recipes doc"},
		{"Manage secrets", "secret certificate"},
		{"Work with Ansible projects", "ansible-playbook explain vault convert"},
	}
}

// commonFlags returns the flags that most runs need, for the commands that have many others.
func commonFlags(command string) group {
	switch command {
	case "apply":
		return group{"Common", "inventory check diff limit tags extra-vars verbose yes"}
	case "plan":
		return group{"Common", "inventory out limit tags extra-vars verbose"}
	}
	return group{}
}

// flagGroups lists the flags that belong together in any command.
func flagGroups() []group {
	return []group{
		{"Inventory", "inventory extra-vars playbook-dir vault-password-file vault-id ask-vault-pass"},
		{"Selection", "limit tags skip-tags stage prune prune-path"},
		{"Preview", "check diff exit-code detailed-exit-code strict-check check-commands accept assert-idempotent list-hosts list-tasks list-tags syntax-check"},
		{"Input", "stdin no-stdin"},
		{"Module", "module-name args"},
		{"Output", "output raw verbose no-color report slowest"},
		{"Execution", "forks serial max-fail-percentage retries lock-wait task-timeout fact-timeout refuse-edited undo-on-lockout lockout-timeout no-login-test"},
		{"Connection", "user private-key ask-pass jump ssh-config host-key-checking connection timeout"},
		{"Privilege escalation", "become become-user become-method ask-become-pass become-password-file"},
		{"Saved plan", "strict-plan finish unsigned"},
		{"Playbook", "start-at-task step force-handlers flush-cache legacy-values list-differences"},
	}
}

// split separates the members of a group from the rest. A group needs two members: one alone may
// have another meaning, as --user has for a certificate.
func split[T comparable](all []T, g group, nameOf func(T) string) (members, rest []T) {
	for name := range strings.FieldsSeq(g.names) {
		if i := slices.IndexFunc(all, func(v T) bool { return nameOf(v) == name }); i >= 0 {
			members = append(members, all[i])
		}
	}
	if len(members) < 2 {
		return nil, all
	}
	return members, slices.DeleteFunc(slices.Clone(all), func(v T) bool { return slices.Contains(members, v) })
}
