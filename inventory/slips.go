package inventory

import (
	"maps"
	"slices"
	"strings"
)

// connectionVariables are the Ansible variables that hrun recognizes.
var connectionVariables = slices.Concat(hostAddress, loginPassword, privateKey, passphrase, becomePassword, []string{
	"ansible_connection", "ansible_port", "ansible_ssh_port", "ansible_user", "ansible_ssh_user", "ansible_private_key_file", "ansible_ssh_private_key_file",
	"ansible_host_key_checking", "ansible_ssh_host_key_checking", "ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args", "ansible_ssh_executable",
	"ansible_become", "ansible_become_user", "ansible_become_method", "ansible_become_exe", "ansible_sudo", "ansible_sudo_user", "ansible_sudo_exe", "ansible_group_priority",
})

// otherPlugins are prefixes of valid Ansible variables that resemble ours.
var otherPlugins = []string{"scp", "su", "ksu", "sesu", "dzdo"}

// otherWords maps common wrong guesses after "ansible_" to the right names.
var otherWords = map[string]string{
	"pass": "ansible_password", "username": "ansible_user", "ssh_username": "ansible_user", "remote_user": "ansible_user",
	"key_file": "ansible_private_key_file", "ssh_key": "ansible_private_key_file", "ssh_key_file": "ansible_private_key_file",
}

// slip returns the connection variable that name is probably a typo for, or "". It
// allows at most two edits, because many valid Ansible variables, such as
// ansible_shell_executable, are only slightly further away.
func slip(name string) string {
	lower := strings.ToLower(name)
	if slices.Contains(connectionVariables, lower) {
		if lower == name {
			return ""
		}
		return lower
	}
	rest, ours := strings.CutPrefix(lower, "ansible_")
	if plugin, _, _ := strings.Cut(rest, "_"); slices.Contains(otherPlugins, plugin) {
		return ""
	}
	if meant := otherWords[rest]; ours && meant != "" {
		return meant
	}
	most := 2
	if ours {
		most = min(2, max(1, len(rest)/3)) // ansible_root is not ansible_port
	}
	best := ""
	for _, v := range connectionVariables {
		if d := len(v) - len(lower); d < -most || d > most {
			continue
		}
		if d := distance(lower, v); d <= most {
			best, most = v, d-1
		}
	}
	return best
}

// doubt returns a warning if a variable is unlikely to have its intended effect, or "".
func doubt(name string, n node) string {
	if ignored, ok := ignoredVariables[name]; ok {
		if ignored.matters(n.text) {
			return name + " has no effect: " + ignored.instead
		}
		return ""
	}
	if near := slip(name); near != "" {
		return "unknown connection variable " + name + suggestion(near)
	}
	return ""
}

// warnOfSlips warns once about each misspelled or ignored connection variable, since it
// could lead to the wrong host or user.
func (inv *Inventory) warnOfSlips(about func(place) bool) {
	warn := inv.secrets.from.Warn
	if warn == nil {
		return
	}
	seen, doubts := map[string]bool{}, map[string]string{}
	for _, h := range inv.hosts {
		for name, v := range h.Vars {
			if seen[name] || v.node.kind >= list && !v.node.isSource() || !about(v.node.place) {
				continue
			}
			seen[name] = ignoredVariables[name].matters == nil // for these, check every value
			if why := doubt(name, v.node); why != "" && doubts[name] == "" {
				doubts[name] = v.node.place.faultf("%s", why).Error()
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(doubts)) {
		warn(doubts[name])
	}
}
