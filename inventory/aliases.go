package inventory

import "slices"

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
	"ansible_become", "ansible_become_user", "ansible_become_method", "ansible_become_exe", "ansible_sudo", "ansible_sudo_user", "ansible_sudo_exe", "ansible_group_priority",
})
