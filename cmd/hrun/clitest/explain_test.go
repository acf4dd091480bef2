package clitest

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// levels are the places that define variables in precedenceProject, with what explain calls them.
var levels = []struct{ name, level string }{
	{"defaults", "role defaults"}, {"inline_all", "group vars"}, {"inline_group", "group vars"},
	{"inventory_all", "group vars"}, {"playbook_all", "group vars"}, {"inventory_group", "group vars"}, {"playbook_group", "group vars"},
	{"inline_host", "host vars"}, {"inventory_host", "host vars"}, {"playbook_host", "host vars"},
	{"play", "play vars"}, {"file", "vars_files"}, {"role", "role vars"}, {"imported", "import vars"}, {"block", "block vars"},
	{"task", "task vars"}, {"included", "include_vars"}, {"fact", "set_fact"}, {"parameter", "role parameters"},
	{"include", "include parameters"}, {"extra", "extra vars"},
}

// precedenceProject writes a project with one variable for each pair of levels, whose value is the
// name of the level. Its tasks print them all, within and outside the role. It returns their names.
func precedenceProject(t *testing.T, dir string) (names []string) {
	t.Helper()
	defined := map[string]map[string]string{}
	for i, a := range levels {
		for _, b := range levels[i:] {
			name := a.name + "__" + b.name
			for _, level := range []string{a.name, b.name} {
				if defined[level] == nil {
					defined[level] = map[string]string{}
				}
				defined[level][name] = level
			}
			names = append(names, name)
		}
	}
	files := map[string]string{
		"prod/hosts.yml":          "all: {vars: $inline_all, children: {web: {vars: $inline_group, hosts: {h: $inline_host}}}}",
		"prod/group_vars/all.yml": "$inventory_all", "prod/group_vars/web.yml": "$inventory_group", "prod/host_vars/h.yml": "$inventory_host",
		"group_vars/all.yml": "$playbook_all", "group_vars/web.yml": "$playbook_group", "host_vars/h.yml": "$playbook_host",
		"file.yml": "$file", "included.yml": "$included", "extra.yml": "$extra",
		"site.yml": `
- hosts: web
  gather_facts: false
  vars: $play
  vars_files: [file.yml]
  pre_tasks:
    - {name: first, debug: {msg: "first=$print"}}
  roles:
    - {<<: $parameter, role: app}
  tasks:
    - {name: last, debug: {msg: "last=$print"}}`,
		"roles/app/defaults/main.yml": "$defaults", "roles/app/vars/main.yml": "$role",
		"roles/app/tasks/main.yml": `
- {name: early, debug: {msg: "early=$print"}}
- set_fact: $fact
- include_vars: included.yml
- {import_tasks: outer.yml, vars: $imported}`,
		"roles/app/tasks/outer.yml": "- {include_tasks: inner.yml, vars: $include}",
		"roles/app/tasks/inner.yml": `- {vars: $block, block: [{name: deepest, vars: $task, debug: {msg: "deepest=$print"}}]}`,
	}
	for name, text := range files {
		text = os.Expand(text, func(level string) string {
			if level == "print" {
				return "{{ " + everyOf(names) + " }}"
			}
			mapping, _ := json.Marshal(defined[level])
			return string(mapping)
		})
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return names
}

func everyOf(names []string) string {
	return "[" + strings.Join(names, " | default('none'), ") + " | default('none')] | join(',')"
}

// For each pair of levels and in each task, explain has the value that a run prints, and names its level.
func TestExplainAgreesWithARun(t *testing.T) {
	dir := t.TempDir()
	names := precedenceProject(t, dir)
	hrun := func(args ...string) []byte {
		cmd := exec.CommandContext(t.Context(), "hrun", append(args, "-i", "prod/hosts.yml", "-e", "@extra.yml")...)
		var stderr strings.Builder
		cmd.Dir, cmd.Stderr = dir, &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s%s", args[0], err, out, &stderr)
		}
		return out
	}
	printed := map[string]string{}
	run := hrun("apply", "site.yml", "-c", "local", "-e", "hrun_state="+filepath.Join(dir, "state"), "-o", "json")
	for _, m := range regexp.MustCompile(`\b(first|early|deepest|last)=([\w,]+)`).FindAllStringSubmatch(string(run), -1) {
		printed[m[1]] = m[2]
	}

	type variable struct {
		Name, Value string
		Definitions []struct{ Level, Value string }
	}
	var answer struct {
		Results []struct {
			variable
			Tasks []struct{ Name string }
			Uses  []variable
		}
	}
	if err := json.Unmarshal(hrun("explain", "site.yml", "h", everyOf(names), "-o", "json"), &answer); err != nil {
		t.Fatal(err)
	}
	compared := 0
	for _, r := range answer.Results {
		for _, task := range r.Tasks {
			want, ok := printed[strings.TrimPrefix(task.Name, "app : ")]
			if !ok {
				continue
			}
			compared++
			if r.Value != want || len(r.Uses) != len(names) {
				t.Fatalf("%s: explain has %d variables, and\n%s\nbut the run prints\n%s", task.Name, len(r.Uses), r.Value, want)
			}
			for i, value := range strings.Split(want, ",") {
				var got, want []string
				for _, d := range r.Uses[i].Definitions {
					got = append(got, fmt.Sprint(d.Level, ": ", d.Value))
				}
				for _, l := range slices.Backward(levels) {
					if l.name == value || task.Name == "app : deepest" && slices.Contains(strings.Split(names[i], "__"), l.name) {
						want = append(want, fmt.Sprint(l.level, ": ", l.name))
					}
				}
				if task.Name != "app : deepest" { // which alone has all levels
					got = got[:min(len(got), 1)]
				}
				if !slices.Equal(got, want) {
					t.Errorf("%s: %s has the definitions %q, want %q", task.Name, names[i], got, want)
				}
			}
		}
	}
	if compared != 4 {
		t.Errorf("compared %d tasks, want 4; the run printed\n%s", compared, run)
	}
}
