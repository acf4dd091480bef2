package inventory

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// withVars returns an inventory of the hosts a and b. Its variables start on line 4.
func withVars(vars string) []byte {
	return []byte("all:\n  hosts: {a: , b: }\n  vars:\n    " + strings.ReplaceAll(vars, "\n", "\n    "))
}

func hostWith(t *testing.T, from Sources, vars string) (*Inventory, Host) {
	t.Helper()
	inv, err := from.Parse("hosts.yml", withVars(vars))
	if err != nil {
		t.Fatal(err)
	}
	return inv, inv.Hosts()[0]
}

func TestTemplateValues(t *testing.T) {
	t.Setenv("WORD", "hello")
	for vars, want := range map[string]string{
		`x: "a{#b{%ci}{{c"`:                                    "a{#b{%ci}{{c",
		`x: "{{ ansible_user }}@{{ ansible_host }}"`:           "flag@a",
		"x: '{{ ansible_user }}'\nansible_ssh_user: old":       "old",
		`x: "{{ ansible_port | default(22) }}"`:                "22",
		`x: "{{ nope | default(omit) }}"`:                      "unchanged",
		`x: {env: "{{ 'word' | upper }}"}`:                     "hello",
		"x: '{{ y }}'\ny: {env: WORD}":                         "hello",
		"x: '{{ y }}!'\ny: {env: WORD}":                        "hello!",
		"x: '{{ y }}'\ny: 1.10":                                "1.10",
		"x: '{{ y.host }}'\ny: {host: h, key: !vault garbage}": "h",
		`x: "{{ extra }}"`:                                     "a b",
	} {
		_, h := hostWith(t, Sources{User: "flag", Extra: []string{"extra={{ groups.all | join(' ') }}"}}, vars)
		got := "unchanged"
		if err := h.Decode("x", &got); err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", vars, got, err, want)
		}
	}
}

func TestTemplateErrors(t *testing.T) {
	doubling := "x: '{{ v0 }}'\nv60: end"
	for i := range 60 {
		doubling += fmt.Sprintf("\nv%d: {a: '{{ v%d }}', b: '{{ v%[2]d }}'}", i, i+1)
	}
	for vars, want := range map[string]string{
		"x: '{{ y }}'\ny: '{{ z }}'":                           "hosts.yml:4: x: hosts.yml:5: y: 'z' is undefined",
		"x: '{{ y | default(1) }}'\ny: '{{ x }}'":              "hosts.yml:5: y: hosts.yml:4: x: y refers to itself",
		"x: '{{ hostvars.b.x }}'":                              "x refers to itself",
		"x: '{{ hostvars.b.y | default(1) }}'\ny: '{{ z }}'":   "'z' is undefined for host b",
		"x: '{{ ansible_default_ipv4.address | default(1) }}'": "ansible_default_ipv4 is not available",
		"x: '{{ password }}'\npassword: 'hun{{ter}}2'":         "hosts.yml:5: password: its template cannot be evaluated (not shown",
		"x: \"{{ lookup('file', token) }}\"\ntoken: hunter2":   "details are not shown because they may be secret",
		"x: '{{ y }}'\ny: !unsafe '{\"command\": [\"echo\"]}'": "it is a mapping, not a single value",
		doubling: "too much data",
	} {
		_, h := hostWith(t, Sources{}, vars)
		if err := h.Decode("x", new(string)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80s: %v, want %s", vars, err, want)
		}
	}
}

func TestTemplatesKeepSecrets(t *testing.T) {
	t.Setenv("PLAIN", "visible")
	t.Setenv("API_TOKEN", "hidden")
	from := vaultWith("second")
	from.Extra = []string{"@testdata/vault/group_vars/web.yml"}
	const others = "\ndb: {host: db1, password: hunter2}\ncredentials: {ann: hunter3}\nsource: {env: PLAIN}\nkeyed: '{{ {db.password: true} }}'\nstep: '{{ api.pin + 1 }}'"
	for template, want := range map[string]struct {
		shown  string
		secret Password
	}{
		`{{ step | reverse }}`:                       {secret.Placeholder, "42615184"},
		`{{ keyed }}`:                                {secret.Placeholder + ": true", "hunter2"},
		`{{ keyed | first | upper }}`:                {secret.Placeholder, "HUNTER2"},
		`{{ api.pin }}0`:                             {secret.Placeholder, "481516230"},
		`{{ hostvars.b.db.password | upper }}`:       {secret.Placeholder, "HUNTER2"},
		`{{ credentials }}`:                          {"ann: " + secret.Placeholder, "hunter3"},
		`{{ source | upper }}`:                       {secret.Placeholder, "VISIBLE"},
		`{{ lookup('env', 'API_TOKEN') | upper }}`:   {secret.Placeholder, "HIDDEN"},
		`{{ lookup('pipe', 'echo output') | upper}}`: {secret.Placeholder, "OUTPUT"},
		`{{ db | combine({'mode': 'http'}) }}`:       {"host: db1\nmode: http\npassword: " + secret.Placeholder, "hunter2"},
		`{{ db.host }}-{{ lookup('env', 'PLAIN') }}`: {"db1-visible", ""},
	} {
		inv, h := hostWith(t, from, fmt.Sprintf("x: %q", template)+others)
		v, err := h.Evaluate("x")
		if err != nil || v.String() != want.shown || want.secret != "" && !slices.Contains(inv.Secrets(), want.secret) {
			t.Errorf("%s: %v, %v; want %s, and %s among the secrets", template, v, err, want.shown, string(want.secret))
		}
		var explained strings.Builder
		l, _ := inv.Listing(all)
		if err := l.Explain(&explained, h); err != nil || strings.Contains(strings.ToLower(explained.String()), "hunter") {
			t.Errorf("%s: %v\n%s", template, err, &explained)
		}
	}
}

func TestTemplatesInConnections(t *testing.T) {
	dir := t.TempDir()
	inv, a := hostWith(t, Sources{PlayDirs: []string{dir}, Extra: []string{"net=192.0.2"}}, `ansible_host: "{{ 'a.example' if inventory_hostname == 'a' else '' }}"
ansible_port: "{{ 2200 + 22 }}"
hrun_address: "{{ net }}.1/24"
ansible_become: "{{ 1 < 2 }}"
ansible_become_password: "{{ lookup('pipe', 'echo >>runs; echo hunter2') }}"`)
	if c := a.Connection; c.Address != "a.example" || c.Port != 2222 || a.Address.String() != "192.0.2.1/24" || exists(dir+"/runs") {
		t.Errorf("after loading: %+v, %v; password read: %t", c, a.Address, exists(dir+"/runs"))
	}
	if a, err := a.WithPasswords(); err != nil || a.Connection.Become.Password != "hunter2" {
		t.Errorf("password: %v", err)
	}
	if _, err := inv.Hosts()[1].WithPasswords(); err == nil || err.Error() != "hosts.yml:4: ansible_host: the result of its template is empty" {
		t.Errorf("empty address: %v", err)
	}
	if runs, _ := os.ReadFile(dir + "/runs"); len(runs) != 1 {
		t.Errorf("the command ran %d times", len(runs))
	}
}

func TestTemplatesInParameters(t *testing.T) {
	for name, want := range map[string]string{
		"{{ groups.all[0] }}":      "<nil>",
		"{{ inventory_hostname }}": "hosts.yml:4: site: parameters must be the same for all hosts, but a template gives a and b different values",
		"{{ nope }}":               `hosts.yml:4: site: parameter "name": 'nope' is undefined`,
		"{{ omit }}":               `hosts.yml:4: site: parameter "name": it is required`,
	} {
		inv, _ := hostWith(t, Sources{}, fmt.Sprintf("site: {name: %q}", name))
		var site struct {
			Name string `hrun:"required"`
		}
		if err := inv.Parameters("site", &site); !strings.HasPrefix(fmt.Sprint(err), want) || err == nil && site.Name != "a" {
			t.Errorf("%s: %+v, %v; want %s", name, site, err, want)
		}
	}
}

func TestTemplatesAreConfined(t *testing.T) {
	for _, expression := range []string{
		"lookup('env', 'HOME')", "lookup('file', 'testdata/words.tsv', errors='ignore')", "q('pipe', 'true')", "'~' | expanduser", "playbook_dir", "source | upper",
	} {
		inv, err := Parse("hosts.yml", withVars(`x: "{{ `+expression+` | default(1) }}"`+"\nsource: {env: HOME}"))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := inv.Hosts()[0].Evaluate("x"); !errors.Is(err, source.ErrConfined) {
			t.Errorf("%s: %v", expression, err)
		}
	}
	for _, vars := range []string{`ansible_connection: "{{ 'local' }}"`, `ansible_private_key_file: "{{ 'key' }}"`} {
		if _, err := Parse("hosts.yml", withVars(vars)); !errors.Is(err, source.ErrConfined) {
			t.Errorf("%s: %v", vars, err)
		}
	}
}

// Strings from a cloud or from a program's users cannot run commands.
func TestForeignTemplates(t *testing.T) {
	const template = "{{ lookup('pipe', 'true') }}"
	const listing = `{"web": ["a"], "_meta": {"hostvars": {"a": {"x": "` + template + `"}}}}`
	for name, text := range map[string]string{"saved.json": listing, "script": "#!/bin/sh\nexec tail -n 1 \"$0\"\n" + listing} {
		path := filepath.Join(t.TempDir(), name)
		write(t, path, text)
		inv, err := Load(path)
		if err == nil {
			_, err = inv.Hosts()[0].Evaluate("x")
		}
		if err == nil || !strings.Contains(err.Error(), "may not run commands") {
			t.Errorf("%s: %v", name, err)
		}
	}
	v, _ := NewValue(template)
	if _, err := (Host{Vars: Vars{"x": v}}).Evaluate("x"); !errors.Is(err, value.ErrTemplate) {
		t.Errorf("from a program: %v", err)
	}
}
