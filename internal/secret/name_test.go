package secret

import "testing"

func TestIsName(t *testing.T) {
	for name, want := range map[string]bool{
		"ansible_become_pass": true, "ansible_sudo_pass": true, "pass": true, "DB_PASSWORD": true, "api_token": true, "auth_key": true, "ssh_private_key": true,
		"mysql_root_pwd": true, "db_pw": true, "aws_access_key": true, "api-key": true, "PWD": false,
		"ansible_ssh_private_key_file": false, "bypass": false, "passive": false, "ssh_public_key": false, "token_path": false, "nic": false,
	} {
		if got := IsName(name); got != want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestPasswordIsSecretBelowAnyName(t *testing.T) {
	for _, outer := range []string{"db", "db_pw", "secrets", "secrets_dir", "secrets-dir", "token.file"} {
		if name := InnerName(outer, "password"); !IsName(name) {
			t.Errorf("%s.password goes by the name %s, which is not masked", outer, name)
		}
	}
}
