package playbook_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/plan"
)

// localProject writes a playbook that marks its start on the host, runs some tasks on the control node, and
// then one on the host.
func localProject(l *lab, local, last string) {
	l.write("job/src/app", "reviewed")
	l.write("job/README", "old")
	l.write("job/plan.txt", "")
	l.write("job/build.sh", `for f in $(ls -d s*c); do cat $f/app; done >"$(echo built)"`)
	l.write("job/library/archive.py", `#!/usr/bin/python3
from ansible.module_utils.basic import AnsibleModule
m = AnsibleModule({"path": {}, "dest": {}}, supports_check_mode=True)
if not m.check_mode:
    m.run_command(["tar", "czf", m.params["dest"], "."], cwd=m.params["path"], check_rc=True)
m.exit_json(changed=True)
`)
	l.write("job/print.sh", "cat src/app")
	l.write("job/site.yml", `
- hosts: all
  gather_facts: false
  tasks:
  - {shell: "echo started >{{ dir }}/log; echo app", register: late}
  - {delegate_to: localhost, block: [`+local+`]}
  - `+last)
}

func TestPlanShipsNoEditThroughALocalTask(t *testing.T) {
	const (
		unpack = `unarchive: {src: app.tgz, dest: "{{ dir }}"}`
		built  = `copy: {src: built, dest: "{{ dir }}/{{ late.stdout }}"}`
		output = `copy: {content: "{{ got.stdout }}", dest: "{{ dir }}/app"}`
		slurp  = `copy: {content: "{{ got.content | b64decode }}", dest: "{{ dir }}/{{ late.stdout }}"}`
	)
	for name, c := range map[string]struct {
		local, last string
		underway    bool // no check can tell that the file is read
		builds      bool // any file may be read
	}{
		"slurp":             {local: `{slurp: {src: "{{ playbook_dir }}/src/app"}, register: got}`, last: slurp},
		"computed":          {local: `{slurp: {src: "src/{{ late.stdout }}"}, register: got}`, last: slurp, underway: true},
		"tar":               {local: `command: tar czf app.tgz -C src .`, last: unpack},
		"waiting":           {local: `command: {cmd: "tar czf ../{{ late.stdout }}.tgz .", chdir: src}`, last: unpack},
		"archive":           {local: `archive: {path: "{{ playbook_dir }}/src/", dest: "{{ playbook_dir }}/app.tgz"}`, last: unpack},
		"copy":              {local: `copy: {src: "src/{{ late.stdout }}", dest: ./built, remote_src: true}`, last: built, underway: true},
		"unrelated program": {local: `command: env true, command: tar czf app.tgz -C src .`, last: unpack, underway: true},
		"script":            {local: `{command: sh print.sh, register: got}`, last: output},
		"build":             {local: `command: sh build.sh`, last: built, builds: true},
		"build and read": {
			local: `command: sh build.sh, {command: cat built, register: got}`, last: output, underway: true, builds: true,
		},
		"edit": {
			local: `replace: {path: "src/{{ late.stdout }}", regexp: '\Z', replace: " "}`,
			last:  `copy: {src: "{{ 'src/' ~ late.stdout }}", dest: "{{ dir }}/app"}`, underway: true,
		},
		"pipe": {local: "ping: {}", last: `copy: {content: "{{ lookup('pipe', 'cat src/' ~ late.stdout) }}", dest: "{{ dir }}/app"}`, underway: true},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "archive" {
				needAnsible(t)
			}
			l := newLab(t, "a")
			localProject(l, c.local, c.last)
			made := l.pinned(l.checkout("job"))
			l.moveCheckout("second")
			l.write("second/src/app", "altered")
			err := l.applyPlan(made, l.checkout("second"))
			if !errors.As(err, new(*plan.StaleError)) || !strings.Contains(err.Error(), "file src/app has changed") {
				t.Fatalf("the error is %v", err)
			}
			if _, err := os.Stat(filepath.Join(l.dir, "a/app")); err == nil || !c.underway && l.read("a/log") != "" {
				t.Fatal("the host was changed")
			}

			localProject(l, c.local, c.last)
			l.moveCheckout("third")
			l.write("third/plan.txt", "the output of the first job")
			l.write("third/reports/junit.xml", "new")
			if !c.builds {
				l.write("third/README", "new")
			}
			l.must(l.applyPlan(made, l.checkout("third")))
			l.expect(l.read("a/app"), "reviewed")
		})
	}
}

func TestPlanIgnoresWhatALocalTaskBuildsAgain(t *testing.T) {
	l := newLab(t, "a")
	localProject(l, `file: {path: "{{ playbook_dir }}/out/{{ late.stdout[:0] }}", state: absent}, command: cp -r src out, command: tar cf out.tar -C out .`,
		`unarchive: {src: "{{ late.stdout[:0] ~ 'out.tar' }}", dest: "{{ dir }}"}`)
	l.write("job/out/app", "of one build")
	l.write("job/out.tar", "of one build")
	made := l.pinned(l.checkout("job"))
	l.write("job/out/app", "of another")
	l.write("job/out.tar", "of another")
	l.must(l.applyPlan(made, l.checkout("job")))
	l.expect(l.read("a/app"), "reviewed")
}

func TestPlanComparesTheNamesInATreeBesideThePlaybook(t *testing.T) {
	l := newLab(t, "a")
	localProject(l, "command: tar cf app.tar -C ../site .", "ping:")
	old := l.write("site/pages/old", "")
	made := l.pinned(l.checkout("job"))
	refuses := func(why string) {
		t.Helper()
		if err := l.applyPlan(made, l.checkout("job")); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("the error is %v", err)
		}
	}
	l.must(os.Remove(old))
	refuses("site/pages/old no longer exists")
	l.write("site/pages/new", "")
	refuses("site/pages/new is new")
}

func TestPlanOutlastsTheLabelsOfItsItems(t *testing.T) {
	l := newLab(t, "a")
	files := []string{l.write("a/old/one", "x"), l.write("a/old/two", "x")}
	book := l.play(`
tasks:
  - {find: {paths: "{{ dir }}/old"}, register: found}
  - {copy: {content: x, dest: "{{ item.path }}.new"}, loop: "{{ found.files }}", loop_control: {label: "read at {{ item.atime }}"}}
  - {file: {path: "{{ item.path }}", state: absent}, loop: "{{ found.files }}"}
  - {command: echo gone, register: late}
  - {shell: "echo {{ late.stdout }} >>{{ dir }}/log", loop: "{{ found.files }}"}`)
	made := l.pinned(book)
	for _, path := range files {
		l.must(os.Chtimes(path, time.Unix(1e9, 0), time.Time{}))
	}
	l.must(os.Rename(files[0], files[0]+"x"))
	if err := l.applyPlan(made, book); !errors.As(err, new(*plan.StaleError)) {
		t.Fatalf("with another file, the error is %v", err)
	}
	l.must(os.Rename(files[0]+"x", files[0]))
	l.must(l.applyPlan(made, book))
	l.expect(l.read("a/log"), "gone gone")
}

func TestPlanHoldsAnItemToItsDelegate(t *testing.T) {
	l := newLab(t, "a", "b", "c")
	l.write("job/site.yml", `
- hosts: a
  gather_facts: false
  tasks: [{copy: {content: x, dest: "{{ dir }}/out"}, delegate_to: "{{ item }}", loop: "{{ balancers }}"}]`)
	setsVariables("balancers: [b]")(l)
	made := l.pinned(l.checkout("job"))
	setsVariables("balancers: [c]")(l)
	if err := l.applyPlan(made, l.checkout("job")); !errors.As(err, new(*plan.StaleError)) {
		t.Errorf("the error is %v", err)
	}
}

func TestPlanHoldsATaskToItsDelegate(t *testing.T) {
	for _, c := range []struct{ then, now string }{{"b", "c"}, {"a", "b"}, {"b", "a"}} {
		t.Run(c.then+" to "+c.now, func(t *testing.T) {
			l := newLab(t, "a", "b", "c")
			l.write("job/site.yml", `
- hosts: a
  gather_facts: false
  tasks: [{copy: {content: x, dest: "{{ dir }}/out", mode: "600"}, delegate_to: "{{ primary }}"}]`)
			setsVariables("primary: " + c.then)(l)
			made := l.pinned(l.checkout("job"))
			setsVariables("primary: " + c.now)(l)
			err := l.applyPlan(made, l.checkout("job"))
			if !errors.As(err, new(*plan.StaleError)) || !strings.Contains(err.Error(), "planned on b") {
				t.Fatalf("the error is %v", err)
			}
			setsVariables("primary: " + c.then)(l)
			l.must(l.applyPlan(made, l.checkout("job")))

			l.must(os.Remove(filepath.Join(l.dir, "a/out")))
			made.NamesDelegates = false // as in a plan of an earlier version
			made.Tasks[0].Delegate = ""
			l.must(l.applyPlan(made, l.checkout("job")))
			l.expect(l.read("a/out"), "x")
		})
	}
}

// Earlier builds left the notification with the first use.
func TestPlanKeepsTheHandlerOfARoleWithTwoNames(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/unit/tasks/main.yml", "[]")
	l.write("roles/unit/handlers/main.yml", `[{name: restart, copy: {content: x, dest: "{{ dir }}/log"}}]`)
	const tasks = "\ntasks: [{include_role: {name: unit}}, {ping: , changed_when: true, notify: 'NAME'}, {include_role: {name: roles/unit}}]"
	made := l.pinned(l.play(strings.Replace(tasks, "NAME", "unit : restart", 1)))
	made.Pins.Inputs, made.Snapshot = nil, ""
	l.must(l.applyPlan(made, l.play(strings.Replace(tasks, "NAME", "restart", 1))))
	l.expect(l.read("a/log"), "x")
}

// Earlier builds ran the handler for each name of the role.
func TestEarlierPlanThatShowsAHandlerTwiceApplies(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/unit/tasks/main.yml", "[{ping: , changed_when: true, notify: '{{ role_name }} : restart'}]")
	l.write("roles/unit/handlers/main.yml", `[{name: restart, shell: "printf x >>{{ dir }}/log"}]`)
	const tasks = "\ntasks: [{include_role: {name: unit}}, {include_role: {name: roles/unit}}]"
	made := l.pinned(l.play(tasks))
	made.Pins.Inputs, made.Snapshot = nil, ""
	made.NamesDelegates = false
	made.Made = time.Now()
	l.write("roles/unit/tasks/main.yml", "[{ping: , changed_when: true, notify: restart}]")
	l.must(l.applyPlan(made, l.play(tasks)))
	l.expect(l.read("a/log"), "xx")
}

// Earlier builds ran the handler for each file of the role.
func TestEarlierPlanThatShowsAHandlerForEachFileApplies(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/unit/tasks/main.yml", "[{ping: , changed_when: true, notify: restart}]")
	l.write("roles/unit/tasks/more.yml", "[{ping: , changed_when: true, notify: restart}]")
	l.write("roles/unit/handlers/main.yml", `[{name: restart, shell: "printf x >>{{ dir }}/log"}]`)
	const tasks = "\ntasks: [{import_role: {name: unit}}, {include_role: {name: unit, tasks_from: more}}]"
	made := l.pinned(l.play(tasks))
	l.must(l.applyPlan(made, l.play(tasks)))
	l.expect(l.read("a/log"), "x")

	again := made.Tasks[len(made.Tasks)-1]
	again.ID += "0"
	again.Provisional = true
	made.Tasks = append(made.Tasks, again)
	made.Pins.Inputs, made.Snapshot = nil, ""
	made.NamesDelegates = false
	made.Made = time.Now()
	l.must(l.applyPlan(made, l.play(tasks)))
	l.expect(l.read("a/log"), "xxx")
}
