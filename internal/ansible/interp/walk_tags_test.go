package interp_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

type files = map[string]string

// listAndRun returns the calls of debug in a project's play: those that are listed, and those that run.
func listAndRun(t *testing.T, content files, only, skip []string) (listed, ran []string) {
	t.Helper()
	l := newSerialLab(t, "a")
	for name, text := range content {
		l.write(name, text)
	}
	l.filter = recipes.Filter{Tags: only, SkipTags: skip}
	site := playbook.Playbook{Files: []string{l.dir + "/site.yml"}}
	for _, entry := range l.flowOf(site).Outline {
		if !strings.Contains(entry.Title, "include_") {
			listed = append(listed, entry.Title)
		}
	}
	for _, v := range l.apply(site).verdicts {
		ran = append(ran, v.Title)
	}
	return listed, ran
}

// The expected tasks are those that ansible-core 2.20 runs.
func TestOnlyASingleTextIsSplitIntoTags(t *testing.T) {
	const play = `- hosts: a
  gather_facts: false
  tasks:
  - {name: item, debug: , tags: [never, "reset,wipe"]}
  - {name: spaced, debug: , tags: ["config, firewall"]}
  - {name: text, debug: , tags: "config, firewall"}
`
	for _, c := range []struct{ only, skip, want string }{
		{only: "reset"},
		{only: "firewall", want: "text"},
		{skip: "firewall", want: "spaced"},
	} {
		listed, ran := listAndRun(t, files{"site.yml": play}, strings.Fields(c.only), strings.Fields(c.skip))
		if want := strings.Fields(c.want); !slices.Equal(listed, want) || !slices.Equal(ran, want) {
			t.Errorf("--tags %q --skip-tags %q: listed %q and ran %q, want %q", c.only, c.skip, listed, ran, want)
		}
	}
}

func TestTaskWithATemplatedTagIsListedAndItsValueIsNotSplit(t *testing.T) {
	const play = `- hosts: a
  gather_facts: false
  vars: {one: web, joined: "web,db", both: [web, db]}
  tasks:
  - {name: one, debug: , tags: "{{ one }}"}
  - {name: joined, debug: , tags: "{{ joined }}"}
  - {name: both, debug: , tags: ["{{ both }}"]}
`
	listed, ran := listAndRun(t, files{"site.yml": play}, []string{"web"}, nil)
	if want := []string{"one", "joined", "both"}; !slices.Equal(listed, want) {
		t.Errorf("listed %q, want all that may run: %q", listed, want)
	}
	if want := []string{"one", "both"}; !slices.Equal(ran, want) {
		t.Errorf("ran %q, want %q", ran, want)
	}
}

func TestTextIsSplitIntoTagsBetweenItsTemplates(t *testing.T) {
	const play = `- hosts: a
  gather_facts: false
  vars: {tier: web}
  tasks:
  - {name: mixed, debug: , tags: "{{ tier }}, deploy"}
  - {name: filter, debug: , tags: "{{ missing | default('web', true) }}"}
`
	for _, c := range []struct{ only, skip, want string }{
		{only: "deploy", want: "mixed"},
		{only: "web", want: "mixed filter"},
		{skip: "deploy", want: "filter"},
	} {
		_, ran := listAndRun(t, files{"site.yml": play}, strings.Fields(c.only), strings.Fields(c.skip))
		if want := strings.Fields(c.want); !slices.Equal(ran, want) {
			t.Errorf("--tags %q --skip-tags %q: ran %q, want %q", c.only, c.skip, ran, want)
		}
	}
}

// taggedProject writes a random project without conditions.
type taggedProject struct {
	*rand.Rand
	content files
	names   int
}

const randomRoles = 3

// tags returns the keyword in one of its forms, after a comma, or nothing.
func (p *taggedProject) tags() string {
	forms := []string{`a`, `b`, `[a, c]`, `"b, c"`, `["a,b"]`, `[never, "a, c"]`, `[[b], c]`, `[" a"]`, `[yes]`, `[010]`, `always`, `never`}
	if p.IntN(2) == 0 {
		return ""
	}
	return ", tags: " + forms[p.IntN(len(forms))]
}

// tasks returns a list of tasks, which may use the roles from firstRole on.
func (p *taggedProject) tasks(depth, firstRole int) string {
	var all []string
	for range 1 + p.IntN(3) {
		all = append(all, "{"+p.task(depth, firstRole)+p.tags()+"}")
	}
	return "[" + strings.Join(all, ", ") + "]"
}

func (p *taggedProject) task(depth, firstRole int) string {
	p.names++
	name := fmt.Sprint("t", p.names)
	switch kind := p.IntN(8); {
	case depth == 0:
	case kind == 0:
		return "block: " + p.tasks(depth-1, firstRole) + ", always: " + p.tasks(0, firstRole)
	case kind == 1:
		p.content[name+".yml"] = p.tasks(depth-1, firstRole)
		return "import_tasks: " + name + ".yml"
	case kind == 2:
		p.content[name+".yml"] = p.tasks(depth-1, firstRole)
		return "include_tasks: {file: " + name + ".yml, apply: {diff: false" + p.tags() + "}}"
	case kind <= 4 && firstRole < randomRoles:
		action := []string{"import_role", "include_role"}[kind-3]
		return fmt.Sprintf("%s: {name: r%d, allow_duplicates: %t}", action, firstRole+p.IntN(randomRoles-firstRole), p.IntN(2) == 0)
	}
	return "name: " + name + ", debug: {}"
}

// roles returns a list of roles from firstRole on, which may have duplicates.
func (p *taggedProject) roles(firstRole int) string {
	var all []string
	for n := p.IntN(3); n > 0 && firstRole < randomRoles; n-- {
		all = append(all, fmt.Sprintf("{role: r%d%s}", firstRole+p.IntN(randomRoles-firstRole), p.tags()))
	}
	return "[" + strings.Join(all, ", ") + "]"
}

func (p *taggedProject) selection() (tags []string) {
	all := []string{"a", "b", "c", "a,b", "yes", "010", "never", "always", "tagged", "untagged", "all"}
	for range p.IntN(3) {
		tags = append(tags, all[p.IntN(len(all))])
	}
	return tags
}

func TestListHasExactlyTheTasksThatRun(t *testing.T) {
	const seeds = 100
	tasks := 0
	for seed := range uint64(seeds) {
		p := &taggedProject{Rand: rand.New(rand.NewPCG(seed, 0)), content: files{}}
		for i := range randomRoles {
			p.content[fmt.Sprintf("roles/r%d/tasks/main.yml", i)] = p.tasks(1, i+1)
			p.content[fmt.Sprintf("roles/r%d/meta/main.yml", i)] = fmt.Sprintf("{dependencies: %s, allow_duplicates: %t}", p.roles(i+1), p.IntN(4) == 0)
		}
		p.content["site.yml"] = "- {hosts: a, gather_facts: false, roles: " + p.roles(0) + ", tasks: " + p.tasks(2, 0) + p.tags() + "}"
		only := p.selection()
		skip := p.selection()
		listed, ran := listAndRun(t, p.content, only, skip)
		if !slices.Equal(listed, ran) {
			t.Fatalf("seed %d, --tags %q --skip-tags %q:\nlisted %q\nran    %q\n%v", seed, only, skip, listed, ran, p.content)
		}
		tasks += len(ran)
	}
	if tasks < seeds {
		t.Errorf("only %d tasks have run, so the projects test little", tasks)
	}
}

func TestHostThatTheRunAddsSeesEachTagOnce(t *testing.T) {
	l := newLab(t, "a")
	l.filter = recipes.Filter{Tags: []string{"web"}, SkipTags: []string{"db"}}
	l.apply(l.plays(`
- hosts: a
  tasks: [{add_host: {name: new}, tags: web}]
- hosts: new
  tasks: [{debug: {msg: "{{ ansible_run_tags + ansible_skip_tags }}"}, tags: web}]`))
	l.expect(l.said("new"), "['web', 'db']")
}

func TestStartAtAppliesToLaterPlaysOnOtherHosts(t *testing.T) {
	l := newLab(t, "a", "b")
	site := l.plays(`
- hosts: a
  tasks: [{shell: "echo first >>{{ dir }}/log"}, {name: second, shell: "echo second >>{{ dir }}/log"}]
- hosts: b
  tasks: [{shell: "echo third >>{{ dir }}/log"}]`)
	site.StartAt = "second"
	l.apply(site)
	l.expect(l.read("a/log")+" "+l.read("b/log"), "second third")
}

func TestRunWithoutTagsHasTheTagAll(t *testing.T) {
	l := newLab(t, "a")
	l.expect(saidBy(l, `debug: {msg: "{{ ansible_run_tags | join }}"}`), "all")
}

func TestStartAtMatchesANameOrAPattern(t *testing.T) {
	forEach(t, "a", map[string]example{
		"name":               {"two", "2; 3"},
		"with its role":      {"r : two", "2; 3"},
		"pattern":            {"t?o", "2; 3"},
		"name with brackets": {"three [x]", "3"},
	}, func(l *lab, start string) string {
		l.write("roles/r/tasks/main.yml", "[{name: one, debug: {msg: 1}}, {name: two, debug: {msg: 2}}, {name: 'three [x]', debug: {msg: 3}}]")
		site := l.play("\nroles: [r]")
		site.StartAt = start
		return l.apply(site).said("a")
	})
}
