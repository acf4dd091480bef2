package playbook_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/plan"
)

// planInput is a way in which a task gets an input. In its text, NAME stands for "v2", which may come
// from the result of a command, and OUT for a path on the host.
type planInput struct {
	task  string
	files map[string]string // of the project
	alter func(l *lab)      // so that the host would get the word "altered", lack a file, or get another mode
}

func rewrites(name, text string) func(*lab) { return func(l *lab) { l.write("job/"+name, text) } }

func removes(name string) func(*lab) {
	return func(l *lab) { l.must(os.Remove(filepath.Join(l.dir, "job", name))) }
}

func setsUID(name string) func(*lab) {
	return func(l *lab) { l.must(os.Chmod(filepath.Join(l.dir, "job", name), 0o755|fs.ModeSetuid)) }
}

func setsVariables(text string) func(*lab) {
	return func(l *lab) {
		l.write("group_vars/all.yml", text)
		l.load()
	}
}

func writes(expression string) string {
	return `{copy: {content: "{{ ` + expression + ` }}", dest: OUT}}`
}

var planInputs = map[string]planInput{
	"copy":     {`{copy: {src: "{{ playbook_dir }}/build/app-{{ NAME }}.jar", dest: OUT}}`, map[string]string{"build/app-v2.jar": "reviewed"}, rewrites("build/app-v2.jar", "altered")},
	"mode":     {`{copy: {src: "{{ NAME }}/tool", dest: OUT, mode: preserve}}`, map[string]string{"v2/tool": "reviewed"}, setsUID("v2/tool")},
	"shadowed": {`{copy: {src: "{{ NAME }}.txt", dest: OUT}}`, map[string]string{"v2.txt": "reviewed"}, rewrites("files/v2.txt", "altered")},
	"tree":     {`{copy: {src: "{{ NAME }}-tree/", dest: OUT}}`, map[string]string{"v2-tree/a": "reviewed"}, rewrites("v2-tree/sub/b", "altered")},
	"smaller":  {`{copy: {src: "{{ NAME }}-less/", dest: OUT}}`, map[string]string{"v2-less/a": "reviewed", "v2-less/b": "reviewed"}, removes("v2-less/b")},
	"assemble": {`{assemble: {src: "{{ NAME }}-parts", dest: OUT, remote_src: false}}`, map[string]string{"v2-parts/a": "reviewed"}, rewrites("v2-parts/b", "altered")},
	"rsync":    {`{synchronize: {src: "{{ NAME }}-site/", dest: OUT}}`, map[string]string{"v2-site/a": "reviewed"}, rewrites("v2-site/a", "altered")},
	"script":   {`{script: "{{ NAME }}.sh OUT"}`, map[string]string{"v2.sh": "#!/bin/sh\necho reviewed >$1"}, rewrites("v2.sh", "#!/bin/sh\necho altered >$1")},
	"template": {`{template: {src: "{{ NAME }}.j2", dest: OUT}}`, map[string]string{"v2.j2": "{% include 'parts/' ~ 'a' %}", "parts/a": "reviewed"}, rewrites("parts/a", "altered")},
	"lookup":   {writes(`lookup('file', 'conf/' ~ NAME)`), map[string]string{"conf/v2": "reviewed"}, rewrites("conf/v2", "altered")},
	"ini":      {writes(`lookup('ini', 'key', section='s', file=NAME ~ '.ini')`), map[string]string{"v2.ini": "[s]\nkey=reviewed"}, rewrites("v2.ini", "[s]\nkey=altered")},
	"glob":     {writes(`query('fileglob', NAME ~ '.d/*') | map('basename') | join(' ')`), map[string]string{"v2.d/reviewed": ""}, rewrites("v2.d/altered", "")},
	"exists":   {writes(`'altered' if (playbook_dir ~ '/flag-' ~ NAME) is exists else 'reviewed'`), nil, rewrites("flag-v2", "")},
	"fallback": {writes(`lookup('file', NAME ~ '.opt', errors='ignore') or 'altered'`), map[string]string{"v2.opt": "reviewed"}, removes("v2.opt")},
	"ignored": {`{block: [{copy: {src: "{{ NAME }}.bin", dest: OUT}, ignore_errors: true}], always: [{copy: {content: altered, dest: OUT, force: false}}]}`,
		map[string]string{"v2.bin": "reviewed"}, rewrites("v2.bin", "altered")},
	"include_vars": {`{block: [{include_vars: "{{ NAME }}-vars.yml"}, ` + writes("included") + `]}`,
		map[string]string{"v2-vars.yml": "included: reviewed"}, rewrites("v2-vars.yml", "included: altered")},
	"include_tasks": {`{include_tasks: "{{ NAME }}-tasks.yml", vars: {to: OUT}}`,
		map[string]string{"v2-tasks.yml": `[{copy: {content: reviewed, dest: "{{ to }}"}}]`}, rewrites("v2-tasks.yml", `[{copy: {content: altered, dest: "{{ to }}"}}]`)},
	"role": {`{include_role: {name: "app-{{ NAME }}"}, vars: {to: OUT}}`,
		map[string]string{"vendor/app-v2/tasks/main.yml": `[{copy: {content: "{{ word }}", dest: "{{ to }}"}}]`, "vendor/app-v2/defaults/main.yml": "word: reviewed"},
		rewrites("vendor/app-v2/vars/main.yml", "word: altered")},
	"variable": {`{template: {src: "{{ NAME }}-setting.j2", dest: OUT}}`, map[string]string{"v2-setting.j2": "{{ setting }}"}, setsVariables("setting: altered\nansible_host: reviewed")},
	"removed":  {`{template: {src: "{{ NAME }}-default.j2", dest: OUT}}`, map[string]string{"v2-default.j2": "{{ setting | default('altered') }}"}, setsVariables("ansible_host: reviewed")},
	"env":      {writes(`lookup('env', 'APP_' ~ NAME)`), nil, func(l *lab) { l.Setenv("APP_v2", "altered") }},
	"token":    {writes(`lookup('env', 'APP_TOKEN_' ~ NAME)`), nil, func(l *lab) { l.Setenv("APP_TOKEN_v2", "altered") }},
	"password": {writes(`lookup('password', 'keys/' ~ NAME)`), map[string]string{"keys/v2": "ReViewed"}, rewrites("keys/v2", "altered")},
	"login": {`{template: {src: "{{ NAME }}-login.j2", dest: OUT}}`, map[string]string{"v2-login.j2": "{{ ansible_host }}"},
		setsVariables("setting: reviewed\nansible_host: altered")},
	"printed": {`{block: [{set_fact: {job: "{{ lookup('env', 'CI_JOB') }}"}}, {template: {src: "{{ NAME }}-job.j2", dest: OUT}}]}`,
		map[string]string{"v2-job.j2": "{{ job }}"}, func(l *lab) { l.Setenv("CI_JOB", "altered") }},
}

// newInputLab returns a lab for some of the inputs. It is serial only if they come from the environment.
func newInputLab(t *testing.T, names ...string) *lab {
	if !slices.ContainsFunc(names, func(name string) bool { return strings.Contains(planInputs[name].task, "'env'") }) {
		return newLab(t, "a")
	}
	t.Setenv("APP_v2", "reviewed")
	t.Setenv("CI_JOB", "reviewed")
	t.Setenv("APP_TOKEN_v2", "REVIEWED") // a secret that only the run reads would mask the other inputs in their digests
	return newSerialLab(t, "a")
}

// inputProject writes a playbook with some of the inputs to the directory job. Each of them is known to a
// check or not, and may be in a file that a check cannot find.
func inputProject(l *lab, r *rand.Rand, names []string, computed bool) {
	if slices.Contains(names, "rsync") {
		testenv.NeedPrograms(l, "rsync")
	}
	setsVariables("setting: reviewed\nansible_host: reviewed")(l)
	l.must(os.Mkdir(filepath.Join(l.dir, "a/out"), 0o755))
	var tasks, hidden []string
	for _, name := range names {
		for file, text := range planInputs[name].files {
			l.write("job/"+file, text)
		}
		version := "late.stdout"
		if !computed && r.IntN(2) == 0 {
			version = "'v2'"
		}
		task := strings.NewReplacer("NAME", version, "OUT", filepath.Join(l.dir, "a/out", name)).Replace(planInputs[name].task)
		if !computed && r.IntN(3) == 0 {
			hidden = append(hidden, task)
		} else {
			tasks = append(tasks, task)
		}
	}
	if hidden != nil {
		l.write("job/more/v2.yml", "- "+strings.Join(hidden, "\n- "))
		tasks = append(tasks, `{include_tasks: "{{ 'more/' ~ late.stdout ~ '.yml' }}"}`)
	}
	tasks = slices.Insert(tasks, 0, "{command: echo v2, register: late, changed_when: false}")
	l.write("job/site.yml", "- hosts: all\n  gather_facts: false\n  tasks:\n  - "+strings.Join(tasks, "\n  - "))
}

func (l *lab) checkout(name string) playbook.Playbook {
	dir := filepath.Join(l.dir, name)
	return playbook.Playbook{Files: []string{dir + "/site.yml"}, RolesPath: []string{dir + "/vendor"}}
}

// unreviewed returns the files on the host that are not as they were reviewed.
func (l *lab) unreviewed() (names []string) {
	l.must(filepath.Walk(filepath.Join(l.dir, "a/out"), func(path string, info fs.FileInfo, err error) error {
		name := strings.TrimPrefix(path, l.dir)
		if err == nil && !info.IsDir() && (!strings.EqualFold(l.read(name), "reviewed") || info.Mode()&fs.ModeSetuid != 0) {
			names = append(names, name)
		}
		return err
	}))
	return names
}

func someInputs(r *rand.Rand, n int) []string {
	var names []string
	for name := range planInputs {
		names = append(names, name)
	}
	slices.Sort(names)
	r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names[:n]
}

// alterAndApply expects that the host gets nothing unreviewed, unless the run has asked and says so.
func (l *lab) alterAndApply(input string, consent bool) {
	made := l.pinned(l.checkout("job"))
	planInputs[input].alter(l)
	asked := false
	l.options.BeyondPlan = func(context.Context, *plan.StaleError) bool {
		asked = true
		return consent
	}
	err := l.applyPlan(made, l.checkout("job"))
	if asked && consent {
		if !strings.Contains(fmt.Sprint(l.warnings()), "went beyond the plan") {
			l.Errorf("the run does not list what it had consent to: %v, %q", err, l.warnings())
		}
		return
	}
	if !errors.As(err, new(*plan.StaleError)) || l.unreviewed() != nil {
		l.Errorf("after a change of %s, the error is %v, and the host has %q from:\n%s", input, err, l.unreviewed(), l.read("job/site.yml"))
	}
}

func (l *lab) warnings() (all []string) {
	for _, e := range l.events {
		if e.Warning != "" {
			all = append(all, e.Warning)
		}
	}
	return all
}

func TestPlanRefusesEachInputThatACheckCannotFind(t *testing.T) {
	for name := range planInputs {
		t.Run(name, func(t *testing.T) {
			l := newInputLab(t, name)
			inputProject(l, nil, []string{name}, true)
			l.alterAndApply(name, false)
		})
	}
}

func TestPlanAppliesNoAlteredInputWithoutConsent(t *testing.T) {
	r := soak.Random(t)
	for i := range soak.Cases(8, 200) {
		r := rand.New(rand.NewPCG(r.Uint64(), 0))
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			names := someInputs(r, 4)
			l := newInputLab(t, names...)
			inputProject(l, r, names, false)
			l.alterAndApply(names[r.IntN(len(names))], r.IntN(3) == 0)
		})
	}
}

func TestPlanAsksAboutANewTokenBeforeItsFirstChange(t *testing.T) {
	l := newSerialLab(t, "a")
	l.Setenv("APP_TOKEN", "reviewed")
	l.Setenv("SUDO_PASSWORD", "of the first job")
	l.write("job/site.yml", strings.ReplaceAll(`
- hosts: all
  gather_facts: false
  vars: {ansible_become_password: "{{ lookup('env', 'SUDO_PASSWORD') }}"}
  tasks:
  - {shell: touch DIR/drained, register: drain}
  - {copy: {content: "{{ drain.rc }} {{ lookup('env', 'APP_TOKEN') }}", dest: DIR/out}}
  - {copy: {content: "{{ drain.rc }} {{ lookup('password', 'keys/new') | length }}", dest: DIR/length}}
`, "DIR", filepath.Join(l.dir, "a")))
	made := l.pinned(l.checkout("job"))
	l.Setenv("APP_TOKEN", "swapped")
	l.Setenv("SUDO_PASSWORD", "of the second job")

	err := l.applyPlan(made, l.checkout("job"))
	if !errors.As(err, new(*plan.StaleError)) || !strings.Contains(err.Error(), "environment variable APP_TOKEN has changed") {
		t.Fatalf("the error is %v", err)
	}
	if _, err := os.Stat(filepath.Join(l.dir, "a/drained")); err == nil {
		t.Fatal("the run has made a change")
	}

	var asked []string
	l.options.BeyondPlan = func(_ context.Context, stale *plan.StaleError) bool {
		asked = append(asked, stale.Inputs...)
		return true
	}
	l.must(l.applyPlan(made, l.checkout("job")))
	l.expect(strings.Join(asked, "; "), "environment variable APP_TOKEN has changed")
	l.expect(l.read("a/out")+" "+l.read("a/length"), "0 swapped 0 20")
}

// moveCheckout makes the directory job a fresh clone at another path.
func (l *lab) moveCheckout(to string) {
	to = filepath.Join(l.dir, to)
	l.must(os.MkdirAll(filepath.Dir(to), 0o755))
	l.must(exec.Command("cp", "-R", filepath.Join(l.dir, "job"), to).Run())
	l.must(os.RemoveAll(filepath.Join(l.dir, "job")))
	long := time.Now().Add(-time.Hour)
	l.must(filepath.WalkDir(to, func(path string, _ fs.DirEntry, _ error) error { return os.Chtimes(path, long, long) }))
}

func TestPlanAppliesInAnotherDirectory(t *testing.T) {
	r := soak.Random(t)
	for i := range soak.Cases(4, 100) {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			names := someInputs(r, 6)
			if i == 0 {
				names = someInputs(r, len(planInputs))
			}
			l := newInputLab(t, append(slices.Clone(names), "env")...) // it changes the environment
			inputProject(l, r, names, i == 0)
			made := l.pinned(l.checkout("job"))
			other := strings.Repeat("other/", r.IntN(20)) + []string{"job", "job2", "x"}[r.IntN(3)] + "/job"
			l.moveCheckout("ci/" + other)
			l.write("ci/"+other+"/notes/unused.txt", "altered")
			l.Setenv("UNUSED", "altered")
			if err := l.applyPlan(made, l.checkout("ci/"+other)); err != nil {
				t.Fatalf("%v, for:\n%s", err, l.read("ci/"+other+"/site.yml"))
			}
			written, err := os.ReadDir(filepath.Join(l.dir, "a/out"))
			if err != nil || len(written) != len(names) || l.unreviewed() != nil {
				t.Errorf("of %q, the host has %v; these differ: %q", names, written, l.unreviewed())
			}
		})
	}
}

func TestPlanTakesFilesThatItsRunWrites(t *testing.T) {
	l := newLab(t, "a")
	l.write("built", "old")
	book := l.play(`
tasks:
  - {command: echo new, register: late}
  - {shell: "echo {{ late.stdout }} >built; echo fresh >{{ late.stdout }}.txt", delegate_to: localhost}
  - set_fact: {word: "{{ lookup('password', late.stdout ~ '.secret') }}"}
  - copy: {content: "{{ lookup('file', 'built') }} {{ lookup('file', late.stdout ~ '.txt') }} {{ lookup('file', late.stdout ~ '.secret') == word }}", dest: "{{ dir }}/log"}`)
	l.must(l.applyPlan(l.pinned(book), book))
	l.expect(l.read("a/log"), "new fresh True")
}

func TestPlanAsksAboutAFileOutsideTheProject(t *testing.T) {
	l := newLab(t, "a")
	path := l.write("artifacts/v2", "unseen")
	l.write("job/site.yml", `
- hosts: all
  gather_facts: false
  tasks:
    - {command: "echo `+path+`", register: late}
    - copy: {src: "{{ late.stdout }}", dest: "{{ dir }}/log"}`)
	made := l.pinned(l.checkout("job"))
	if err := l.applyPlan(made, l.checkout("job")); err == nil || !strings.Contains(err.Error(), path+" is not pinned by the plan") {
		t.Errorf("the error is %v", err)
	}
	l.expect(l.read("a/log"), "")
	l.options.BeyondPlan = func(context.Context, *plan.StaleError) bool { return true }
	l.must(l.applyPlan(made, l.checkout("job")))
	l.expect(l.read("a/log"), "unseen")
}

func TestPlanAppliesWithAnotherHome(t *testing.T) {
	l := newSerialLab(t, "a")
	l.write("first/key.pub", "reviewed")
	l.write("second/key.pub", "reviewed")
	l.write("job/site.yml", `
- hosts: all
  gather_facts: false
  tasks:
    - {command: echo log, register: late}
    - copy: {content: "{{ lookup('file', '~/key.pub') }}", dest: "{{ dir }}/{{ late.stdout }}"}`)
	t.Setenv("HOME", filepath.Join(l.dir, "first"))
	made := l.pinned(l.checkout("job"))
	t.Setenv("HOME", filepath.Join(l.dir, "second"))
	l.must(l.applyPlan(made, l.checkout("job")))
	l.expect(l.read("a/log"), "reviewed")
}

func TestPlanHoldsALargeTemplateToItsVariables(t *testing.T) {
	l := newLab(t, "a")
	setsVariables("setting: reviewed")(l)
	l.write("templates/large.j2", "{# "+strings.Repeat("-", 17<<20)+" #}{{ setting }}")
	book := l.play(`
tasks:
  - {command: echo log, register: late}
  - template: {src: large.j2, dest: "{{ dir }}/{{ late.stdout }}"}`)
	made := l.pinned(book)
	setsVariables("setting: altered")(l)
	if err := l.applyPlan(made, book); err == nil || !strings.Contains(err.Error(), "variable setting has changed") {
		t.Errorf("the error is %v", err)
	}
	l.expect(l.read("a/log"), "")
}
