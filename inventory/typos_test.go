package inventory

import (
	"slices"
	"strings"
	"testing"
)

// Ansible ignores a misspelt variable without a word, and logs in as another user.
func TestWarnOfTypos(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "hosts", "[web]\nw1 ansible_conection=local\nw2 ansible_conection=local ansible_become_exe=/usr/local/bin/dzdo\n[web:vars]\nansible_ssh_usr=alice\nansible-user=bob\nANSIBLE_PORT=22\nansible_pass=x\n")
	write(t, "group_vars/all.yml", `
ansible_hots: {env: GATE}
ansible_users: [ann, bob]
ansible_python_interpreter: /usr/bin/python3
ansible_become_flags: -H
ansible_become_exe: /usr/bin/sudo
ansible_winrm_port: 5986
ansible_su_pass: x
ansible_hostname: w
ansible_distribution: Debian
ansible_ssh_executable: /usr/bin/ssh
ansible_shell_executable: /bin/sh
ansible_ssh_public_key_file: /k
ansible_root: /srv
possible_host: h
`)
	want := []string{
		`hosts:7: unknown connection variable ANSIBLE_PORT (did you mean "ansible_port"?) [unused-variable]`,
		`hosts:6: unknown connection variable ansible-user (did you mean "ansible_user"?) [unused-variable]`,
		`hosts:2: unknown connection variable ansible_conection (did you mean "ansible_connection"?) [unused-variable]`,
		`group_vars/all.yml:2: unknown connection variable ansible_hots (did you mean "ansible_host"?) [unused-variable]`,
		`hosts:8: unknown connection variable ansible_pass (did you mean "ansible_password"?) [unused-variable]`,
		`hosts:5: unknown connection variable ansible_ssh_usr (did you mean "ansible_ssh_user"?) [unused-variable]`,
	}
	if got := warnings(t); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}

	var said []string
	inv, err := Sources{Warn: func(warning string) { said = append(said, warning) }}.Load("hosts")
	if err != nil {
		t.Fatal(err)
	}
	said = nil
	if _, err := inv.WithExtra("ansible_usr=root"); err != nil {
		t.Fatal(err)
	}
	if want := []string{`-e: unknown connection variable ansible_usr (did you mean "ansible_user"?) [unused-variable]`}; !slices.Equal(said, want) {
		t.Errorf("of the command line: %q", said)
	}
}
