package convert_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

func TestMain(m *testing.M) { testenv.Main(m) }

func options() convert.Options { return convert.Options{Loader: project.NewLoader(project.Options{})} }

// story returns a package as one text.
func story(p *convert.Package) string {
	text := fmt.Sprintf("%d of %d tasks are typed\n", p.Typed, p.Tasks)
	for _, n := range p.Notes {
		text += fmt.Sprintf("%s:%d: %s: %s\n", filepath.Base(n.Place.File), n.Place.Line, []string{"YAML", "Jinja", "differs"}[n.Kind], n.Text)
	}
	for _, f := range p.Files {
		text += "\n-- " + f.Name + " --\n"
		if filepath.Ext(f.Name) == ".go" {
			text += string(f.Data)
		}
	}
	return text
}

func TestRole(t *testing.T) {
	p, err := convert.Role("testdata/shop", options())
	if err != nil {
		t.Fatal(err)
	}
	recipestest.Golden(t, "shop.golden", story(p))
}

func TestPlaybook(t *testing.T) {
	p, err := convert.Playbook("testdata/site/site.yml", options())
	if err != nil {
		t.Fatal(err)
	}
	recipestest.Golden(t, "site.golden", story(p))
}

// role writes files, given as names and texts, and converts them.
func role(t *testing.T, files ...string) (*convert.Package, error) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "app")
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(files[i+1]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if files[0] == "site.yml" {
		return convert.Playbook(filepath.Join(dir, "site.yml"), options())
	}
	return convert.Role(dir, options())
}

func TestTextStaysText(t *testing.T) {
	for _, text := range []string{
		`"); injected(); ("`, "`+injected()+`", "a\ninjected()\n//", "*/ injected() /*", "a\rinjected()", "\n//go:generate injected\n", "\x01injected\n\x01\n",
		"+build injected", "a\u2028injected()", "\ufeffinjected", `\" injected()`, "%s%d injected",
	} {
		q := strings.NewReplacer(`\x01`, `\u0001`).Replace(strconv.QuoteToASCII(text))
		p, err := role(t,
			"tasks/main.yml", strings.ReplaceAll(`
- {name: Q, copy: {content: Q, dest: /a}, notify: Q, tags: [Q]}
- {name: Q, copy: {content: Q, dest: /a, mode: "0644"}, notify: Q}
- {name: Q, other.module: {Q: Q}}
- {name: Q, debug: {msg: Q}}
- {name: Q, fail: {msg: Q}, when: app_text == 'x'}
- {name: Q, shell: Q, environment: {Q: Q}}`, "Q", q),
			"handlers/main.yml", "- {name: "+q+", service: {name: "+q+", state: restarted}}",
			"defaults/main.yml", "app_text: "+q+"\napp_map: {"+q+": "+q+"}\napp_derived: "+q[:len(q)-1]+" {{ app_text }}\"",
			"meta/argument_specs.yml", "argument_specs: {main: {options: {app_text: {description: "+q+", choices: ["+q+"]}}}}",
		)
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		for _, f := range p.Files {
			if filepath.Ext(f.Name) != ".go" {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), f.Name, f.Data, parser.ParseComments)
			if err != nil {
				t.Fatalf("%q: %v", text, err)
			}
			ast.Inspect(file, func(n ast.Node) bool {
				if name, ok := n.(*ast.Ident); ok && name.Name == "injected" && name.Obj == nil {
					t.Errorf("%q has become code in %s:\n%s", text, f.Name, f.Data)
				}
				return true
			})
			for _, group := range file.Comments {
				for _, c := range group.List {
					if !strings.HasPrefix(c.Text, "// ") && !strings.HasPrefix(c.Text, "//\t") && c.Text != "//" || strings.HasPrefix(c.Text, "// +build") {
						t.Errorf("%q has become the directive %q", text, c.Text)
					}
				}
			}
		}
	}
}

func TestWhatCannotBeConvertedIsRefusedByName(t *testing.T) {
	const task = "- debug: {msg: hello}\n"
	for want, files := range map[string][]string{
		"has no tasks":                     {"defaults/main.yml", "a: 1"},
		"main.yml:2: two handlers":         {"tasks/main.yml", task, "handlers/main.yml", "- {name: a, command: x}\n- {name: a, command: y}"},
		"if it inherits keywords":          {"tasks/main.yml", task, "handlers/main.yml", "- {block: [{name: a, include_tasks: x.yml}], become: true}"},
		"not a valid name":                 {"tasks/main.yml", task, "defaults/main.yml", "a b: 1"},
		"several tasks start on this line": {"tasks/main.yml", "[{ping: }, {setup: }]"},
		"missing.yml was not found":        {"tasks/main.yml", "- import_tasks: missing.yml"},
		"vars_prompt":                      {"site.yml", "- {hosts: all, vars_prompt: [{name: a}]}"},
		"keyword order":                    {"site.yml", "- {hosts: all, order: shuffle}"},
		"hosts cannot":                     {"site.yml", "- {hosts: '{{ target }}'}"},
		"meta: end_play":                   {"site.yml", "- hosts: all\n  tasks:\n    - meta: end_play"},
	} {
		if p, err := role(t, files...); p != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

// The soak tests of package typed compare what such roles and their ports do.
func TestWhatGoWouldChangeStaysYAMLOrIsNoted(t *testing.T) {
	const main, defaults = "tasks/main.yml", "defaults/main.yml"
	for want, files := range map[string][]string{
		"YAML: command: its loop is not a list":         {main, `- {command: "ls {{ item }}", with_items: "/etc/{{ a }}"}`},
		"Jinja: a is truthy":                            {main, "- {command: ls, when: a is truthy}", defaults, "a: text"},
		"Jinja: a in ['7', '8']":                        {main, `- {command: ls, when: "a in ['7', '8']"}`, defaults, "a: text"},
		"when: a\n":                                     {main, "- run_once: true\n  when: a\n  block:\n    - ping:", defaults, "a: true"},
		"command: it has variables of its own":          {main, "- {command: ls, vars: {ansible_become: true}}"},
		"differs: ansible_user may not":                 {main, "- command: ls", "vars/main.yml", "ansible_user: app"},
		"command: a is only known":                      {main, "- include_vars: '{{ dir }}/site.yml'\n- command: ls {{ a }}", defaults, "a: b", "vars/x.yml", "c: d"},
		"command: b is only known":                      {main, "- group_by: {key: x}\n- command: ls {{ b }}", defaults, "b: c"},
		"YAML: include_tasks":                           {main, "- {include_tasks: x.yml, no_log: true, loop: [a]}", "tasks/x.yml", "- command: ls {{ item }}"},
		"YAML: file":                                    {main, "- file: {path: /a, state: directory, owner: '{{ b }}'}", defaults, "a: '{{ c | default(omit) }}'\nb: '{{ a }}'"},
		"x.yml:1: differs: the role does not include":   {main, "- ping:", "tasks/x.yml", "- ping:"},
		"-- vars/a.yml --":                              {main, `- set_fact: {a: "{{ lookup('first_found', 'vars/a.yml') }}"}`, "vars/a.yml", "b: c"},
		"}\n\n\th.Task(command.Exec{Line: \"always\"})": {main, `- {command: always, when: "a != 'x' or a != 'y'"}`, defaults, "a: x"},
		"command: a is only known during the run\n":     {main, "- set_fact: {b: c}\n- command: ls {{ a }}", defaults, "a: b"},
		"A string `default:\"0\"`":                      {main, "- cron: {name: a, job: b, minute: '{{ a }}'}\n- template: {src: t.j2, dest: /t.conf}", defaults, "a: 0", "templates/t.j2", "{{ a }}"},
		"A bool `hrun:\"strict\"`":                      {main, "- {command: ls, when: not a}", defaults, "a: true"},
		"A bool `hrun:\"bool\"`":                        {main, "- {command: ls, when: a | bool}", defaults, "a: true"},
		"A []string `hrun:\"split\"`":                   {main, "- apt: {name: '{{ a }}'}", defaults, "a: [b]"},
		"{\n\t\tvars.Need(h, \"b\")":                    {main, "- {command: 'ls {{ b }}', when: a}", defaults, "a: true\nb: c"},
		"Jinja: a == 443":                               {main, "- {command: ls, when: a == 443}", defaults, "a: 80"},
		"-- vars/main.yml --":                           {main, "- {include_vars: '{{ item }}', with_first_found: [a.yml, main.yml]}", "vars/main.yml", "a: b"},
		"A string `default:\"80\"`":                     {main, "- {command: ls, when: a is defined}", defaults, "a: 80"},
		"-- meta/main.yml --":                           {main, "- ping:", "meta/main.yml", "allow_duplicates: true"},
		"differs: if an item of the loop fails":         {main, "- {command: 'ls {{ item }}', loop: [a, b]}"},
		"world.Pending(":                                {main, "- apt: {update_cache: true}"},
		"x.yml:1: YAML: command: r is only known":       {main, "- {command: ls, register: r}\n- {include_tasks: x.yml, loop: [a, b]}", "tasks/x.yml", "- {command: ls, when: r.rc == 0}\n- {command: ls, register: r}"},
		"differs: become means root":                    {main, "- {command: ls, become: true}"},
		"differs: a tag now selects":                    {main, "- include_tasks: x.yml", "tasks/x.yml", "- {ping: , tags: [x]}"},
		"become: true`":                                 {main, "- {command: ls, notify: a}", "handlers/main.yml", "- become: true\n  block:\n    - {name: a, ping: }"},
		`"fips": false`:                                 {main, "- {command: ls, when: ansible_fips}"},
	} {
		if p, err := role(t, files...); err != nil {
			t.Errorf("%s: %v", want, err)
		} else if !strings.Contains(story(p), want) {
			t.Errorf("want %q in:\n%s", want, story(p))
		}
	}
}

func TestEncryptedTasksAreRefused(t *testing.T) {
	loader := project.NewLoader(project.Options{Read: func(path string) (value.Node, error) {
		data, err := os.ReadFile(path)
		if err != nil {
			return value.Node{}, err
		}
		return value.ParseYAML(data, value.Place{File: path, Sealed: filepath.Base(path) == "configure.yml"})
	}})
	if _, err := convert.Role("testdata/shop", convert.Options{Loader: loader}); err == nil || !strings.Contains(err.Error(), "configure.yml: the file is encrypted") {
		t.Errorf("got %v", err)
	}
}

func TestLinks(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir+"/real", os.DirFS("testdata/shop")); err != nil {
		t.Fatal(err)
	}
	link := func(target, name string) string {
		t.Helper()
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
		p, err := convert.Role(dir+"/shop", options())
		if err != nil {
			t.Fatal(err)
		}
		return story(p)
	}
	recipestest.Golden(t, "shop.golden", link("real", "shop"))

	if err := os.Rename(dir+"/real/templates", dir+"/real/shared"); err != nil {
		t.Fatal(err)
	}
	if got := link("shared", "real/templates"); strings.Contains(got, "go:embed templates") {
		t.Errorf("a link is embedded, which Go refuses:\n%s", got)
	}
}

func TestOddFiles(t *testing.T) {
	for _, tasks := range []string{"", "---\n", "[]", "\ufeff- name: a\r\n  ping:\r\n- shell: |\r\n    a\r\n    b\r\n", "- block: []", "- import_tasks: empty.yml\n- include_tasks: empty.yml"} {
		p, err := role(t, "tasks/main.yml", tasks, "tasks/empty.yml", "", "handlers/main.yml", "---\n", "defaults/main.yml", "\ufeff# About a.\r\na: 1\r\n", "tool.c", "")
		if err != nil {
			t.Errorf("%q: %v", tasks, err)
		} else if got := story(p); !strings.Contains(got, "// About a.\n") || strings.ContainsAny(got, "\r\ufeff") || strings.Contains(got, "tool.c") {
			t.Errorf("%q has become:\n%s", tasks, got)
		}
	}
}

func TestGeneratedTestHasAbsolutePaths(t *testing.T) {
	p, err := role(t, "defaults/main.yml", `logs: "{{ base }}/logs"`, "tasks/main.yml", `
- copy: {dest: "{{ out }}/{{ site }}.conf", content: x}
- file: {path: "{{ logs }}", state: directory}`)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"base=/srv/example", "out=/srv/example", "site=example"} {
		if !strings.Contains(story(p), want) {
			t.Errorf("%s is not in:\n%s", want, story(p))
		}
	}
}

func TestRunOnceInAFreePlayIsNoted(t *testing.T) {
	for play, want := range map[string]bool{
		"strategy: free, tasks: [{ping: , run_once: true}]": true,
		"strategy: free, roles: [once]":                     true,
		"strategy: free, tasks: [ping: ]":                   false,
		"strategy: linear, roles: [once]":                   false,
	} {
		p, err := role(t, "site.yml", "- {hosts: all,\n  "+play+"}", "roles/once/tasks/main.yml", "- {ping: , run_once: true}")
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(story(p), "it ran on every host") != want {
			t.Errorf("%s: the notes are %v", play, p.Notes)
		}
	}
}
