package inventory

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestConfigPrecedence(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "ansible.cfg", "[defaults]\nremote_user = file\nremote_port = 2222\nhost_key_checking = no\n[privilege_escalation]\nbecome = true\n[ssh_connection]\nssh_args = -A")
	config, err := Sources{}.ReadConfig("ansible.cfg", func(name string) string { return map[string]string{"ANSIBLE_REMOTE_USER": "env"}[name] })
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
	write(t, "ansible.cfg", "")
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

// configured loads the inventory "hosts" with an ansible.cfg and one NAME=VALUE.
func configured(t *testing.T, config, variable string) (inv *Inventory, warnings []string) {
	t.Helper()
	write(t, "ansible.cfg", config)
	from := Sources{Warn: func(w string) { warnings = append(warnings, w) }}
	name, value, _ := strings.Cut(variable, "=")
	var err error
	from.Config, err = from.ReadConfig("ansible.cfg", func(asked string) string { return map[string]string{name: value}[asked] })
	if err != nil {
		t.Fatal(err)
	}
	if inv, err = from.Load("hosts"); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(fmt.Sprint(from.Config.Settings), "hunter") {
		t.Errorf("a password is among the settings: %v", from.Config.Settings)
	}
	return inv, warnings
}

func TestIgnoredFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for file, host := range map[string]string{"live": "a", "old/retired": "b", "x.bak": "c", "x.off": "d"} {
		write(t, "hosts/"+file, host)
	}
	for _, c := range []struct{ config, variable, want string }{
		{"", "", "a b d"},
		{"[inventory]\nignore_patterns = tired, ^x", "", "a"},
		{"[defaults]\ninventory_ignore_patterns = 'old', 'li.e'", "", "d"},
		{"[defaults]\ninventory_ignore_extensions = .off,", "", "a b c"},
		{"[defaults]\ninventory_ignore_extensions = .off\n[inventory]\nignore_extensions = .bak,\n  ive", "", "b d"},
		{"[inventory]\nignore_extensions = {{(REJECT_EXTS + ('.orig', '.cfg'))}}", "", "a b d"},
		{"", "ANSIBLE_INVENTORY_IGNORE=.off,.bak", "a b"},
		{"[inventory]\nignore_patterns = live", "ANSIBLE_INVENTORY_IGNORE_REGEX=old", "a d"},
	} {
		if inv, _ := configured(t, c.config, c.variable); strings.Join(inv.names(), " ") != c.want {
			t.Errorf("%q %s: %v, want %s", c.config, c.variable, inv.names(), c.want)
		}
	}
	write(t, "ansible.cfg", "[inventory]\nignore_patterns = ^(?!live)")
	if _, err := (Sources{}).ReadConfig("ansible.cfg", noEnvironment); err == nil || !strings.HasPrefix(err.Error(), "ansible.cfg:2: ignore_patterns:") {
		t.Errorf("lookahead: %v", err)
	}
}

func TestSettingsThatChooseTheUser(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "hosts/ini", "[web-prod]\nh\n[1st.all:children]\nweb-prod\n[web-prod:vars]\nansible_port=2\n")
	write(t, "hosts/more.yml", "a b: {children: {web-prod: }}")
	write(t, "hosts/group_vars/web_prod.yml", "ansible_user: deploy")
	const groups = " 2 [1st.all a b web-prod]"
	for _, c := range []struct{ config, variable, want string }{
		{"[privilege_escalation]\nbecome_user = a\n[sudo_become_plugin]\nuser = b", "", "/b/" + groups},
		{"[sudo_become_plugin]\nuser = b", "ANSIBLE_SUDO_USER=c", "/c/" + groups},
		{"[sudo_become_plugin]\npassword = hunter {{ 2 }} #", "", "//hunter {{ 2 }} #" + groups},
		{"", "ANSIBLE_BECOME_PASS=hunter2", "//hunter2" + groups},
		{"[DEFAULT]\nremote_user = a\nbecome_user = b\n[defaults]", "", "a//" + groups},
		{"[defaults]\nforce_valid_group_names = ignore", "", "//" + groups},
		{"[defaults]\nforce_valid_group_names = always", "", "deploy// 2 [_st_all a_b web_prod]"},
	} {
		inv, _ := configured(t, c.config, c.variable)
		h := inv.Hosts()[0]
		if got := fmt.Sprintf("%s/%s/%s %d %v", h.Connection.User, h.Connection.Become.User, string(h.Connection.Become.Password), h.Connection.Port, h.Groups); got != c.want {
			t.Errorf("%q %s: %s, want %s", c.config, c.variable, got, c.want)
		}
	}
}

func TestSettingsWithoutEffect(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "hosts", "h")
	for _, c := range []struct{ section, key, harmless, harmful string }{
		{"defaults", "su", "no", "yes"},
		{"ssh_connection", "pkcs11_provider", "", "/lib/p11.so"},
		{"paramiko_connection", "remote_user", "", "ann"},
		{"paramiko_connection", "remote_port", "", "2"},
		{"paramiko_connection", "private_key_file", "", "key"},
		{"paramiko_connection", "host_key_checking", "", "no"},
		{"paramiko_connection", "proxy_command", "", "nc %h %p"},
		{"defaults", "playbook_dir", "", "playbooks"},
		{"defaults", "playbook_vars_root", "top", "all"},
		{"defaults", "precedence", "", "groups_inventory, all_inventory"},
		{"defaults", "yaml_valid_extensions", ".yml, .yaml, .json", ".yml"},
		{"inventory_plugin_yaml", "yaml_valid_extensions", ".yaml,.yml,.json", ".inv"},
		{"inventory", "enable_plugins", "aws_ec2, ansible.builtin.ini", "yaml"},
		{"defaults", "error_on_undefined_vars", "True", "False"},
		{"defaults", "allow_unsafe_lookups", "False", "True"},
		{"defaults", "null_representation", "", "nil"},
		{"jinja2", "dont_type_filters", "", "string"},
	} {
		if _, said := configured(t, fmt.Sprintf("[%s]\n%s = %s", c.section, c.key, c.harmless), ""); said != nil {
			t.Errorf("%s = %s: %q", c.key, c.harmless, said)
		}
		_, said := configured(t, fmt.Sprintf("[%s]\n%s = %s", c.section, c.key, c.harmful), "")
		if len(said) != 1 || !strings.HasPrefix(said[0], "ansible.cfg:2: "+c.key+" has no effect: ") {
			t.Errorf("%s = %s: %q", c.key, c.harmful, said)
		}
	}
	write(t, "hosts", "a ansible_become_flags=-H\nb ansible_become_flags='-g adm' ansible_sudo_flags=-i ansible_ssh_pkcs11_provider=p")
	_, said := configured(t, "[defaults]\nstdout_callback = yaml\npipelining = true", "ANSIBLE_SU=1")
	for i, w := range said {
		said[i], _, _ = strings.Cut(w, " has no effect")
	}
	if want := []string{"ANSIBLE_SU: su", "hosts:2: ansible_ssh_pkcs11_provider"}; !slices.Equal(said, want) {
		t.Errorf("got %q, want %q", said, want)
	}
}
