package vars_test

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Web and webState are the port of the role in webFiles.
type Web struct {
	vars.Flat `prefix:"web_"`

	Name     string
	Port     int
	Debug    bool
	Mode     fs.FileMode
	Password sh.Secret `default:"changeme"`
	User     *string
	Proxy    *string `default:"null"`
	URL      string  `default:"http://{{ web_name }}:{{ web_port }}"`
	Backup   int     `default:"{{ web_port | int + 1 }}"`
	Aliases  []string
	Env      map[string]string `default:"{z: 1, a: '{{ web_url }}'}"`
	Vhosts   []vhost
	Options  vars.YAML
}

type vhost struct {
	vars.Rest
	Name   string `hrun:"required"`
	Listen *int
	Extra  vars.YAML
}

type webState struct {
	Web
	Host   string    `yaml:"inventory_hostname"`
	Home   string    `yaml:"web_home" hrun:"fixed" default:"/srv/{{ web_name }}"`
	Limits vars.YAML `yaml:"web_limits" hrun:"fixed"`
	Conf   string    `yaml:"web_conf" hrun:"assigned"`
	Seen   vars.YAML `yaml:"web_seen" hrun:"assigned"`
	Paths  vars.YAML `yaml:"web_paths" hrun:"assigned"`
}

func webFiles() map[string]string {
	var all strings.Builder
	all.WriteString("# {{ ansible_managed }} {{ template_path }} {{ template_uid }} {{ template_mtime }}\n")
	for _, v := range webVariables() {
		fmt.Fprintf(&all, "%[1]s: {%% if %[1]s is defined %%}{{ %[1]s | type_debug }} {{ %[1]s }} {{ [%[1]s] | to_json }}{%% endif +%%}\n", v.name)
	}
	return map[string]string{
		"defaults/main.yml": `
web_name: shop
web_port: 80
web_debug: false
web_mode: "0640"
web_password: changeme
web_proxy:
web_url: http://{{ web_name }}:{{ web_port }}
web_backup: "{{ web_port | int + 1 }}"
web_aliases: []
web_env: {z: 1, a: '{{ web_url }}'}
web_vhosts: [{name: main}]
web_options:
  gzip: on
  root: "{{ web_home }}"
`,
		"vars/main.yml":  "web_home: /srv/{{ web_name }}\nweb_limits: [1, '{{ web_port }}']\n",
		"vars/paths.yml": "web_paths: {conf: '{{ web_conf }}'}\n",
		"tasks/main.yml": `
- include_vars: paths.yml
- set_fact: {web_conf: "{{ web_home }}/conf", web_seen: "{{ [web_options, web_env, web_name] }}"}
- template: {src: all.j2, dest: "{{ out }}/{{ inventory_hostname }}"}
- copy:
    dest: "{{ out }}/{{ inventory_hostname }}.go"
    content: |
      {{ inventory_hostname }}|{% for v in [web_name, web_password, web_url, web_home] %}{{ '' if v is none else v }}|{% endfor +%}
      {{ web_port | int }} {{ web_backup | int }} {{ web_debug | bool | lower }} {{ (web_user | default(none) is none) | lower }}
      {% for item in web_vhosts or [] %}{% include 'item.j2' %}{% endfor %}
      {{ (web_proxy is not none and web_port | int > 80) | lower }}
`,
		"templates/all.j2":  all.String() + "{% include 'end.j2' %}",
		"templates/end.j2":  "end of {{ inventory_hostname }}\n",
		"templates/item.j2": "{{ item | to_json }};",
	}
}

// render does what the role's tasks do, and returns the texts of its two files.
func (s *webState) render(h *recipes.Host, files fs.FS) (all, fields string) {
	s.Paths = `{conf: '{{ web_conf }}'}`
	s.Conf = vars.Eval[string](h, "{{ web_home }}/conf", s)
	s.Seen = vars.Eval[vars.YAML](h, "{{ [web_options, web_env, web_name] }}", s)
	fields = fmt.Sprintf("%s|%s|%s|%s|%s|\n%d %d %t %t\n", s.Host, s.Name, s.Password.Reveal(), s.URL, s.Home, s.Port, s.Backup, s.Debug, s.User == nil)
	for _, v := range s.Vhosts {
		fields += vars.Render(h, files, "item.j2", s, vars.Named("item", v))
	}
	return vars.Render(h, files, "all.j2", s), fields + fmt.Sprintln(vars.When(h, "web_proxy is not none and web_port | int > 80", s))
}

// variable has the values that an inventory may give it. TEXT and NUMBER stand for any of their kind.
type variable struct {
	name   string
	values []string
}

// webVariables only refer to earlier ones.
func webVariables() []variable {
	return []variable{
		{"web_name", []string{"TEXT"}},
		{"web_port", []string{"NUMBER"}},
		{"web_debug", []string{"yes", "'true'", "off", "1", "null", "'{{ web_port == 80 }}'"}},
		{"web_mode", []string{"0644", "'0755'", "'600'", "420", "null"}},
		{"web_password", []string{"TEXT", "'{{ web_name }}!'"}},
		{"web_user", []string{"TEXT", "'{{ web_name }}'"}},
		{"web_proxy", []string{"TEXT"}},
		{"web_url", []string{"TEXT", "'{{ web_user | default(web_port) }}'"}},
		{"web_backup", []string{"NUMBER", "'{{ web_port }}'"}},
		{"web_aliases", []string{"[TEXT, TEXT]", "null", "'{{ [web_name, web_port] }}'", "['{{ web_url }}', NUMBER]"}},
		{"web_env", []string{"{m: TEXT, 80: NUMBER, b: TEXT}", "{}", "null", "{file: TEXT}", `"{{ {'y': web_port, 'x': web_name} }}"`}},
		{"web_home", []string{"TEXT"}},
		{"web_limits", []string{"TEXT", "{b: NUMBER}"}},
		{"web_vhosts", []string{
			"[]", "null", "[{z: PLAIN, name: a, listen: NUMBER}, {listen: NUMBER, extra: [PLAIN, {k: NUMBER}], name: 7}]",
			"[{root: '{{ web_backup }}', name: 'x{{ web_port }}', extra: PLAIN}]", `"{{ [{'ssl': true, 'name': 'n'}] }}"`,
		}},
		{"web_options", []string{"TEXT", "{b: [TEXT], a: '{{ web_env }}'}"}},
		{"web_conf", []string{"TEXT"}},
		{"web_seen", []string{"TEXT"}},
		{"web_paths", []string{"TEXT"}},
	}
}

// assignments returns a random mapping of variables. Extra ones leave out what the role assigns.
func assignments(t *testing.T, r *rand.Rand, share float64, extra bool) string {
	vault, err := ansiblevault.Encrypt("from the vault", "open sesame", []byte("salt"), "")
	if err != nil {
		t.Fatal(err)
	}
	plain := []string{"word", "''", "null", "8080", "'8080'", "1.10", "0644", "yes", "1:30", `"a: 'b'\n\u00e9"`, "!unsafe '{{ braces }}'", "'{{ shared }}'"}
	kinds := [][]string{
		append([]string{"TEXT", "PLAIN", "PLAIN", "PLAIN", "PLAIN"}, fmt.Sprintf("!vault %q", vault)),
		append([]string{"PLAIN"}, plain...),
		{"NUMBER", "0", "443", "'8080'", "0x50", "1_000", "22.0", "null", "'{{ 40 + 41 }}'", `"{{ '81' }}"`},
	}
	var pairs []string
	for _, v := range webVariables() {
		if r.Float64() > share || extra && (v.name == "web_conf" || v.name == "web_seen" || v.name == "web_paths") {
			continue
		}
		text := v.values[r.IntN(len(v.values))]
		for _, kind := range kinds {
			for strings.Contains(text, kind[0]) {
				text = strings.Replace(text, kind[0], kind[1+r.IntN(len(kind)-1)], 1)
			}
		}
		pairs = append(pairs, v.name+": "+text)
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}

func write(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// onAll is a recipe with one role.
type onAll func(*recipes.Host) error

func (role onAll) Build(p *recipes.Play) error { return p.On("all", recipes.RoleFunc(role)) }

func TestAPortRendersWhatItsRoleDoes(t *testing.T) {
	r := soak.Random(t)
	for range soak.Cases(2, 40) {
		dir, given := t.TempDir(), map[string]string{}
		for name, text := range webFiles() {
			write(t, filepath.Join(dir, "roles/web", name), text)
		}
		hosts := fmt.Sprintf("all:\n  vars: {ansible_connection: local, out: %s, hrun_state: '%[1]s/{{ inventory_hostname }}.state', shared: 5}\n  hosts:\n", dir)
		for _, name := range []string{"a", "b", "c", "d", "e"} {
			given[name] = assignments(t, r, r.Float64(), false)
			hosts += fmt.Sprintf("    %s: %s\n", name, given[name])
		}
		extra := assignments(t, r, 0.15, true)
		inv, err := inventory.Sources{
			Extra: []string{"@" + write(t, dir+"/extra.yml", extra)},
			VaultPasswords: func() ([]inventory.Password, error) {
				return []inventory.Password{"open sesame"}, nil
			},
		}.Load(write(t, dir+"/hosts.yml", hosts))
		if err != nil {
			t.Fatal(err)
		}
		site := playbook.Playbook{Files: []string{write(t, dir+"/site.yml", "- {hosts: all, gather_facts: false, roles: [web]}\n")}}
		if _, err := runner.New(inv, runner.Options{}).Apply(t.Context(), site); err != nil {
			t.Fatalf("%v\n%s-e %s", err, hosts, extra)
		}

		_, err = recipes.Build(inv, nil, onAll(func(h *recipes.Host) error {
			s := &webState{Limits: `[1, '{{ web_port }}']`, Web: Web{Name: "shop", Port: 80, Mode: 0o640, Vhosts: []vhost{{Name: "main"}}, Options: `
				gzip: on
				root: "{{ web_home }}"`}}
			if err := vars.Bind(h, s); err != nil {
				return err
			}
			all, fields := s.render(h, os.DirFS(dir+"/roles/web"))
			for file, got := range map[string]string{h.Name: all, h.Name + ".go": fields} {
				if want, _ := os.ReadFile(filepath.Join(dir, file)); got != string(want) {
					t.Errorf("with %s and -e %s, the port renders\n%s\nand the role\n%s", given[h.Name], extra, got, want)
				}
			}
			return nil
		}))
		if err != nil {
			t.Fatalf("%v\n%s-e %s", err, hosts, extra)
		}
	}
}
