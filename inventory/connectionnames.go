package inventory

import (
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// The names of connection variables with their aliases; see [variableReader.lookup].
var (
	hostAddress     = []string{"ansible_host", "ansible_ssh_host"}
	loginPort       = []string{"ansible_port", "ansible_ssh_port"}
	loginUser       = []string{"ansible_user", "ansible_ssh_user"}
	loginKeyFile    = []string{"ansible_private_key_file", "ansible_ssh_private_key_file"}
	hostKeyChecking = []string{"ansible_host_key_checking", "ansible_ssh_host_key_checking"}
	becomeEnabled   = []string{"ansible_sudo", "ansible_become"} // Ansible no longer knows the first
	becomeUser      = []string{"ansible_become_user", "ansible_sudo_user"}
	loginPassword   = []string{"ansible_password", "ansible_ssh_pass", "ansible_ssh_password"}
	privateKey      = []string{"ansible_private_key", "ansible_ssh_private_key"}
	passphrase      = []string{"ansible_private_key_passphrase", "ansible_ssh_private_key_passphrase"}
	becomePassword  = []string{"ansible_become_password", "ansible_become_pass", "ansible_sudo_pass"}
)

// aliasesOf returns all names of a connection variable.
func aliasesOf(name string) []string {
	for _, names := range [][]string{hostAddress, loginPort, loginUser, loginKeyFile, loginPassword, hostKeyChecking, becomeEnabled, becomeUser, becomePassword} {
		if slices.Contains(names, name) {
			return names
		}
	}
	return []string{name}
}

// connectionVariables are the Ansible variables that hrun recognizes.
var connectionVariables = slices.Concat(hostAddress, loginPassword, privateKey, passphrase, becomePassword, []string{
	"ansible_connection", "ansible_port", "ansible_ssh_port", "ansible_user", "ansible_ssh_user", "ansible_private_key_file", "ansible_ssh_private_key_file",
	"ansible_host_key_checking", "ansible_ssh_host_key_checking", "ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args", "ansible_ssh_executable",
	"ansible_become", "ansible_become_user", "ansible_become_method", "ansible_become_exe", "ansible_become_flags", "ansible_sudo", "ansible_sudo_user", "ansible_sudo_exe", "ansible_group_priority",
})

// otherPlugins are prefixes of valid Ansible variables that resemble ours.
var otherPlugins = []string{"scp", "su", "ksu", "sesu", "dzdo"}

// otherWords maps common wrong guesses after "ansible_" to the right names.
var otherWords = map[string]string{
	"pass": "ansible_password", "username": "ansible_user", "ssh_username": "ansible_user", "remote_user": "ansible_user",
	"key_file": "ansible_private_key_file", "ssh_key": "ansible_private_key_file", "ssh_key_file": "ansible_private_key_file",
}

// intendedVariable returns the connection variable that name is probably a typo for, or "". It
// allows at most two edits, because many valid Ansible variables, such as
// ansible_shell_executable, are only slightly further away.
func intendedVariable(name string) string {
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
		if d := spelling.Distance(lower, v); d <= most {
			best, most = v, d-1
		}
	}
	return best
}

// variableWarning returns a warning if a variable is unlikely to have its intended effect, or "".
func variableWarning(name string, n value.Node) string {
	if ignored, ok := ansiblecfg.IgnoredVariables[name]; ok {
		if ignored.Matters(n.Text) {
			return warning.IgnoredSetting.Label(name + " has no effect: " + ignored.Instead)
		}
		return ""
	}
	if near := intendedVariable(name); near != "" {
		return warning.UnusedVariable.Label("unknown connection variable " + name + spelling.Suggestion(near))
	}
	return ""
}

// warnOfTypos warns once about each misspelled or ignored connection variable, since it
// could lead to the wrong host or user.
func (inv *Inventory) warnOfTypos(about func(value.Place) bool) {
	warn := inv.env.from.Warn
	if warn == nil {
		return
	}
	seen, doubts := map[string]bool{}, map[string]string{}
	for _, h := range inv.hosts {
		for name, v := range h.Vars {
			if seen[name] || v.node.Kind >= value.List && !v.node.IsSource() || !about(v.node.Place) {
				continue
			}
			seen[name] = ansiblecfg.IgnoredVariables[name].Matters == nil // for these, check every value
			if why := variableWarning(name, v.node); why != "" && doubts[name] == "" {
				doubts[name] = v.node.Place.Errorf("%s", why).Error()
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(doubts)) {
		warn(doubts[name])
	}
}
