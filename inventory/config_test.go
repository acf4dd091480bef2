package inventory

import (
	"os"
	"strings"
	"testing"
)

func TestConfigFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string]string{
		"\ufeff[defaults]\r\nforks = 3\r\n":           "",
		"[defaults] # caf\r  forks: 3\r  timeout=1":   "",
		"# caf\xe9\n[defaults]\nforks=3\ninventory=,": "",
		"forks = 3":                              "ansible.cfg:1: a section header",
		"[defaults]\nforks":                      "ansible.cfg:2: expected [section] or key = value",
		"[defaults]\nforks = many":               `ansible.cfg:2: forks: "many" is not a positive integer`,
		"[defaults]\nforks = 1\nforks = 2":       "ansible.cfg:3: forks is already set on line 2",
		"[defaults]\nhost_key_checking = Ture":   `ansible.cfg:2: host_key_checking: "Ture" is neither`,
		"[defaults]\nhost_key_checking = on # a": "ansible.cfg:2: host_key_checking: a comment",
	} {
		write(t, configName, text)
		c, err := Sources{}.ReadConfig(configName, noEnvironment)
		if want == "" && (err != nil || c.Forks != 3 || c.Inventory != nil) || want != "" && (err == nil || !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%q: %+v, %v; want %s", text, c, err, want)
		}
	}
}

func TestConfigPrecedence(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, configName, "[defaults]\nremote_user = file\nremote_port = 2222\nhost_key_checking = no\n[privilege_escalation]\nbecome = true\n[ssh_connection]\nssh_args = -A")
	config, err := Sources{}.ReadConfig(configName, func(name string) string { return map[string]string{"ANSIBLE_REMOTE_USER": "env"}[name] })
	if err != nil {
		t.Fatal(err)
	}
	inv, err := Sources{Config: config}.Parse("hosts", []byte("a\nb:22 ansible_ssh_user=own ansible_become=no ansible_ssh_common_args='-o StrictHostKeyChecking=yes'"))
	if err != nil {
		t.Fatal(err)
	}
	if c := inv.Hosts()[0].Connection; c.User != "env" || c.Port != 2222 || c.HostKeys != Off || !c.Become.Enabled || !c.ForwardAgent {
		t.Errorf("without variables: %+v", c)
	}
	if c := inv.Hosts()[1].Connection; c.User != "own" || c.Port != 22 || c.HostKeys != Strict || c.Become.Enabled {
		t.Errorf("with variables: %+v", c)
	}
}

func TestConfigInWorldWritableDirectory(t *testing.T) {
	dir, home := t.TempDir(), t.TempDir()
	t.Chdir(dir)
	t.Setenv("HOME", home)
	write(t, home+"/.ansible.cfg", "")
	write(t, configName, "")
	write(t, "group_vars/all", "ansible_user: planted")
	for mode, want := range map[os.FileMode]struct {
		file, user string
		warnings   int
	}{0o755: {dir + "/ansible.cfg", "planted", 0}, 0o777: {home + "/.ansible.cfg", "", 2}} {
		if err := os.Chmod(dir, mode); err != nil {
			t.Fatal(err)
		}
		var warnings []string
		from := Sources{PlayDirs: []string{"."}, Warn: func(w string) { warnings = append(warnings, w) }}
		inv, err := from.Load("a,")
		if err != nil {
			t.Fatal(err)
		}
		if file, user := from.FindConfig(noEnvironment), inv.Hosts()[0].Connection.User; file != want.file || user != want.user || len(warnings) != want.warnings {
			t.Errorf("%v: %s, user %q, %q", mode, file, user, warnings)
		}
		if file := from.FindConfig(func(string) string { return "." }); file != dir+"/ansible.cfg" {
			t.Errorf("%v, with ANSIBLE_CONFIG: %s", mode, file)
		}
	}
}
