package project

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/hrun-dev/hrun/internal/value"
)

// write fills a new working directory with the files of an archive.
func write(t *testing.T, files []txtar.File) {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	t.Setenv("HOME", filepath.Join(dir, "home"))
	t.Setenv("ANSIBLE_HOME", "")
	if err := txtar.Write(&txtar.Archive{Files: files}, dir); err != nil {
		t.Fatal(err)
	}
}

func files(archive string) []txtar.File { return txtar.Parse([]byte(archive)).Files }

// expand replaces each {{ name }}.
func expand(template value.Node, vars []value.Node) (string, error) {
	text := template.Text
	for _, layer := range slices.Backward(vars) {
		for _, e := range layer.Pairs {
			text = strings.ReplaceAll(text, "{{ "+e.Key+" }}", e.Value.Text)
		}
	}
	if strings.Contains(text, "{{") {
		return "", fmt.Errorf("%s is undefined", text)
	}
	return text, nil
}

// printer writes a tree, with the includes whose names are constant.
type printer struct {
	strings.Builder
	loader *Loader
}

func (p *printer) field(name string, nodes ...value.Node) {
	for _, n := range nodes {
		text, _ := json.Marshal(n.Plain("", false))
		fmt.Fprintf(p, " %s=%s", name, text)
	}
}

func (p *printer) keywords(k Keywords) {
	p.field("when", k.When...)
	p.field("tags", k.Tags...)
	p.field("notify", k.Notify...)
	p.field("vars", appendSet(nil, k.Vars)...)
	p.field("become", appendSet(nil, k.Become)...)
	p.field("delegate_to", appendSet(nil, k.DelegateTo)...)
}

func (p *printer) tasks(indent string, tasks []*Task, from Origin) {
	for _, t := range tasks {
		from := from
		fmt.Fprint(p, indent)
		switch {
		case t.Role != nil:
			from.Role = t.Role
			fmt.Fprintf(p, "role %s in %s", strings.TrimPrefix(t.Role.Collection+"."+t.Role.Name, "."), p.loader.Shown(t.Role.Dir))
			p.field("params", appendSet(nil, t.Role.Params)...)
			p.field("defaults", appendSet(nil, t.Role.Defaults)...)
			p.field("own", appendSet(nil, t.Role.Vars)...)
		case t.Block != nil:
			fmt.Fprint(p, map[bool]string{false: "block", true: "import"}[t.Block.Imported])
		default:
			fmt.Fprint(p, t.Module)
			p.field("args", t.Args...)
		}
		p.keywords(t.Keywords)
		if t.Loop != nil {
			p.field("loop_"+t.Loop.Lookup, t.Loop.Items)
		}
		if t.Apply != nil {
			fmt.Fprint(p, " apply:")
			p.keywords(*t.Apply)
		}
		fmt.Fprintln(p)
		if t.Block != nil {
			p.tasks(indent+"  ", t.Block.Tasks, from)
			p.tasks(indent+"  rescue: ", t.Block.Rescue, from)
			p.tasks(indent+"  always: ", t.Block.Always, from)
		} else if strings.HasPrefix(t.Module, "include_") && !t.Target().IsTemplate() {
			p.include(indent+"  ", t, from)
		}
	}
}

func (p *printer) include(indent string, t *Task, from Origin) {
	from.File = t.Place.File
	included, err := p.loader.Tasks(t.Target().Text, from)
	if options, _ := t.RoleOptions(); t.Module == "include_role" {
		included, err = p.loader.Role(t.Target().Text, options, from)
	}
	if err != nil {
		fmt.Fprintf(p, "%serror: %v\n", indent, err)
		return
	}
	p.tasks(indent, included.Tasks, from)
	p.tasks(indent+"handler: ", included.Handlers, from)
}

// Each archive has a playbook site.yml, and what it loads as in the file want.
func TestPlaybooks(t *testing.T) {
	names, _ := filepath.Glob("testdata/*.txtar")
	if len(names) == 0 {
		t.Fatal("no test data")
	}
	for _, name := range names {
		archive, err := txtar.ParseFile(name)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(filepath.Base(name), func(t *testing.T) {
			write(t, archive.Files)
			p := &printer{}
			p.loader = NewLoader(Options{
				RolesPath: []string{"~/.ansible/roles"}, Expand: expand,
				Warn: func(warning string) { fmt.Fprintln(p, "warning:", warning) },
			})
			plays, err := p.loader.Playbook("site.yml")
			if err != nil {
				fmt.Fprintln(p, err)
			}
			for _, play := range plays {
				fmt.Fprint(p, "play ", play.Place)
				p.keywords(play.Keywords)
				for _, r := range play.Public {
					fmt.Fprint(p, " public=", r.Name)
				}
				fmt.Fprintln(p)
				p.tasks("  ", slices.Concat(play.PreTasks, play.Roles, play.Tasks, play.PostTasks), Origin{Play: play})
				p.tasks("  handler: ", play.Handlers, Origin{Play: play, Handlers: true})
			}
			want, _ := os.ReadFile("want")
			if diff := cmp.Diff(string(want), strings.ReplaceAll(p.String(), p.loader.workingDir, "$DIR")); diff != "" {
				t.Errorf("%s\nall:\n%s", diff, strings.ReplaceAll(p.String(), p.loader.workingDir, "$DIR"))
			}
		})
	}
}

func TestRolesThatRunOnce(t *testing.T) {
	write(t, files(`
-- site.yml --
- hosts: all
  roles: [a, {role: a}, {role: a, x: 1}, {role: a, tags: t}, {role: a, when: w}, {role: a, vars: {x: 1}}, again]
  tasks:
  - import_role: name=a
  - import_role: name=a allow_duplicates=no
-- roles/a/tasks/main.yml --
-- roles/again/meta/main.yml --
allow_duplicates: yes
`))
	plays, err := NewLoader(Options{}).Playbook("site.yml")
	if err != nil {
		t.Fatal(err)
	}
	keys := []string{""}
	var got []int
	for _, task := range slices.Concat(plays[0].Roles, plays[0].Tasks) {
		if task.Role.Repeats {
			got = append(got, 0)
			continue
		}
		if !slices.Contains(keys, task.Role.Key) {
			keys = append(keys, task.Role.Key)
		}
		got = append(got, slices.Index(keys, task.Role.Key))
	}
	if want := []int{1, 1, 2, 3, 4, 5, 0, 0, 6}; !slices.Equal(got, want) {
		t.Errorf("the keys are numbered %v, want %v", got, want)
	}
}

func TestCaching(t *testing.T) {
	write(t, files(`
-- plain.yml --
- import_tasks: a.yml
-- chosen.yml --
- import_tasks: "{{ x }}.yml"
-- a.yml --
- ping:
-- b.yml --
- setup:
`))
	reads := map[string]int{}
	l := NewLoader(Options{Expand: expand, Read: func(path string) (value.Node, error) {
		reads[path]++
		data, _ := os.ReadFile(path)
		return value.ParseYAML(data, value.Place{File: path})
	}})
	load := func(file, x string) *Included {
		included, err := l.Tasks(file, Origin{Vars: []value.Node{mapping(value.Place{}, verbatimPair("x", x))}})
		if err != nil {
			t.Fatal(err)
		}
		return included
	}
	if load("plain.yml", "a") != load("plain.yml", "b") {
		t.Error("variables that are not used gave another tree")
	}
	a, b := load("chosen.yml", "a"), load("chosen.yml", "b")
	if got := a.Tasks[0].Block.Tasks[0].Module + " " + b.Tasks[0].Block.Tasks[0].Module; got != "ping setup" {
		t.Errorf("imported %s", got)
	}
	if load("chosen.yml", "a") != a || load("chosen.yml", "b") != b {
		t.Error("the same variables gave another tree")
	}
	if diff := cmp.Diff(map[string]int{"plain.yml": 1, "chosen.yml": 1, "a.yml": 1, "b.yml": 1}, reads); diff != "" {
		t.Error(diff)
	}
}

func TestLimits(t *testing.T) {
	// chain returns files of which each imports the next so many times.
	chain := func(length, times int) string {
		all := "-- site.yml --\n- {hosts: all, tasks: [import_tasks: 0.yml]}\n"
		for i := range length {
			all += fmt.Sprintf("-- %d.yml --\n", i) + strings.Repeat(fmt.Sprintf("- import_tasks: %d.yml\n", i+1), times)
		}
		return all + fmt.Sprintf("-- %d.yml --\n", length) + strings.Repeat("-\n- block:\n", times*times)
	}
	for want, archive := range map[string]string{
		"deeper than the limit of 100 levels":      chain(MaxDepth+1, 1),
		"exceeds the limit of 200000 tasks":        chain(9, 20),
		"site.yml exceeds the limit of 16 MiB":     "-- site.yml --\n" + strings.Repeat("#", MaxFileSize),
		"stopped after 50 errors":                  "-- site.yml --\n" + strings.Repeat("- 1\n", 60),
		"a cycle: site.yml -> site.yml":            "-- site.yml --\n- import_playbook: site.yml\n",
		"a cycle: 0.yml -> 1.yml -> 0.yml":         chain(1, 2) + "- import_tasks: 0.yml\n",
		"a cycle: roles/a -> roles/b -> roles/a":   "-- site.yml --\n- {hosts: all, roles: [a]}\n-- roles/a/meta/main.yml --\ndependencies: [b, b]\n-- roles/b/meta/main.yml --\ndependencies: [a]\n",
		"a cycle: roles/a/tasks/main.yml -> roles": "-- site.yml --\n- {hosts: all, roles: [a]}\n-- roles/a/tasks/main.yml --\n- import_role: name=a\n",
	} {
		t.Run(want, func(t *testing.T) {
			write(t, files(archive))
			if _, err := NewLoader(Options{}).Playbook("site.yml"); err == nil || strings.Count(err.Error(), want) != 1 {
				t.Errorf("got %v", err)
			}
		})
	}
}
