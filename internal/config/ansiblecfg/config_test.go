package ansiblecfg

import (
	"os"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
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
		if err := os.WriteFile(configName, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := Reader{Context: t.Context(), Getenv: func(string) string { return "" }}.Read(configName)
		if want == "" && (err != nil || c.Forks != 3 || c.Inventory != nil) || want != "" && (err == nil || !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%q: %+v, %v; want %s", text, c, err, want)
		}
	}
}

func TestPlaybookSettingsDoNotConcernRecipes(t *testing.T) {
	t.Chdir(t.TempDir())
	text := "[defaults]\ngathering = explicit\nforce_handlers = perhaps\nfact_caching = redis\ninject_facts_as_vars = no\ncollections_paths = /a:/b\n"
	if err := os.WriteFile(configName, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := Reader{Context: t.Context(), Getenv: func(string) string { return "" }, Warn: func(w string) { t.Error(w) }}.Read(configName)
	if err != nil {
		t.Fatal(err)
	}
	p := c.Defaults.Playbook
	if gather, _ := p.Keywords.Get("gather_facts"); gather.Text != "false" || !p.NoInjectedFacts || strings.Join(p.CollectionsPath, " ") != "/a /b" {
		t.Errorf("got %+v", p)
	}
	if p.Err == nil || !strings.HasPrefix(p.Err.Error(), "ansible.cfg:3: force_handlers") {
		t.Errorf("the error is %v", p.Err)
	}
	if len(p.Warnings) != 1 || !strings.HasPrefix(p.Warnings[0], "ansible.cfg:4: fact_caching has no effect") {
		t.Errorf("the warnings are %q", p.Warnings)
	}
}

func TestOnlyValuesThatDifferAreLacking(t *testing.T) {
	t.Chdir(t.TempDir())
	read := func(text, waived string) Playbook {
		if err := os.WriteFile(configName, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		getenv := func(name string) string { return map[string]string{"HRUN_IGNORE_SETTINGS": waived}[name] }
		c, err := Reader{Context: t.Context(), Getenv: getenv}.Read(configName)
		if err != nil {
			t.Fatal(err)
		}
		return c.Defaults.Playbook
	}
	for _, c := range []struct{ before, key, same, other string }{
		{"[defaults]", "fact_caching", "ansible.builtin.memory", "redis"},
		{"[defaults]", "executable", "/bin/bash", "/bin/bash -l"},
		{"[defaults]", "poll_interval", "5", "0"},
		{"[defaults]", "playbook_vars_root", "top", "all"},
		{"[defaults]", "allow_embedded_templates", "yes", "no"},
		{"[defaults]", "python_module_rlimit_nofile", "0", "100"},
		{"[sudo_become_plugin]", "chdir", "", "/srv"},
		{"[defaults]\ntransport = paramiko\n[paramiko_connection]", "remote_user", "", "ann"},
	} {
		setting := c.before + "\n" + c.key + " = "
		if found := read(setting+c.same, "").Lacking; found != nil {
			t.Errorf("%s = %s: %v", c.key, c.same, found)
		}
		if p := read(setting+c.other, "other"); p.Err != nil || len(p.Lacking) != 1 || p.Lacking[0].key != c.key {
			t.Errorf("%s = %s: %v, %v", c.key, c.other, p.Lacking, p.Err)
		}
		if found := read(setting+c.other, "other, "+c.key).Lacking; found != nil {
			t.Errorf("%s is lacking although it is to be ignored: %v", c.key, found)
		}
	}
	if found := read("[defaults]\nallow_unsafe_lookups = yes\n[paramiko_connection]\nremote_user = ann", "").Lacking; len(found) != 1 || !found[0].Effect.Legacy() {
		t.Errorf("the lacking settings are %v", found)
	}
}
