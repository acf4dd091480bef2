package playbook_test

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/recipes"
)

// takeOver is like transcript. The worker of queue b dies when it first stores a page after
// b1 has written the file, and then meanwhile is called.
func (f *fleet) takeOver(file string, meanwhile ...func()) (string, error) {
	f.Helper()
	died := false
	got, err := f.transcript(&durabletest.Engine{Dies: func(queue string, _ int) bool {
		if queue != "b" || died || f.read("hosts.d/b1/"+file) == "" {
			return false
		}
		for _, do := range meanwhile {
			do()
		}
		died = true
		return true
	}})
	if !died {
		f.Fatalf("no worker has died:\n%s\n%v", got, err)
	}
	return got, err
}

// mover returns a function after which new workers have their playbook in the checkout "moved".
func (f *fleet) mover() func() {
	moved, recipe := filepath.Join(f.dir, "moved"), f.recipe
	if err := os.CopyFS(moved, os.DirFS(filepath.Join(f.dir, "b"))); err != nil {
		f.Fatal(err)
	}
	return func() { f.recipe = func(string) recipes.Recipe { return recipe(moved) } }
}

func TestTakeoverRunsNoLookupAgain(t *testing.T) {
	const values = `{{ piped }} {{ read }} {{ rendered }} {{ found }} {{ missing }} {{ failed.msg }} {{ undefined }}`
	f := newFleet(t, map[string]string{"templates/t.j2": "{{ 999999999 | random }}", "site.yml": site(`
- hosts: a1,b1
  vars: {counted: "{{ lookup('pipe', 'echo call >>' ~ dir ~ '/calls; echo $$') }}"}
  tasks:
  - shell: echo text >{{ dir }}/gone; echo '{''{ nothing }}' >{{ dir }}/bad.j2
  - set_fact:
      piped: "{{ counted }}"
      read: "{{ lookup('file', dir ~ '/gone') }}"
      rendered: "{{ lookup('template', 't.j2') }} {{ 999999999 | random }}"
      found: "{{ query('fileglob', dir ~ '/g*') }}"
      missing: "{{ lookup('file', dir ~ '/late', errors='ignore') }}"
      undefined: "{{ lookup('template', dir ~ '/bad.j2') | default('undefined') }}"
      token: "{{ lookup('password', '/dev/null length=5') }}"
  - {debug: {msg: "{{ lookup('file', dir ~ '/late') }}"}, register: failed, ignore_errors: true}
  - {name: condition, debug: , when: counted != ''}
  - {name: loop, debug: , with_lines: "echo call >>{{ dir }}/calls; echo item"}
  - copy: {content: "` + values + `", dest: "{{ dir }}/before"}
  - shell: rm {{ dir }}/gone {{ dir }}/bad.j2
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "` + values + `", dest: "{{ dir }}/after"}
  - say: saw {{ token | b64encode }}`)})
	got, err := f.takeOver("late")
	before, after, calls := f.read("hosts.d/b1/before"), f.read("hosts.d/b1/after"), f.read("hosts.d/b1/calls")
	if err != nil || !strings.Contains(before, " text ") || before != after || calls != "call call call" || strings.Count(got, "saw "+secret.Placeholder+"=ok") != 2 {
		t.Errorf("before %q, after %q, calls %q\n%s\n%v", before, after, calls, got, err)
	}
}

func TestTakeoverFollowsConditionsThatDependOnChance(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1
  tasks:
  - {debug: , loop: "{{ range(40) }}", when: "[true, false] | random"}
  - {debug: , loop: "{{ range(40) }}", when: "[true, false] | shuffle | first"}
  - {debug: , loop: "{{ range(40) }}", when: "now().microsecond is even"}
  - {debug: , loop: "{{ range(40) }}", when: "('x' | password_hash('md5'))[3] < 'a'"}
  - {debug: , loop: "{{ range(40) }}", when: "'%f' | strftime | int is even"}
  - {debug: {msg: "{{ 'x' | password_hash('sha512', rounds=1) }}"}, ignore_errors: true}
  - set_fact: {sealed: "{{ 'x' | vault('key') }}"}
  - copy: {content: "{{ sealed }}", dest: "{{ dir }}/before"}
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "{{ sealed }}", dest: "{{ dir }}/after"}`)})
	if got, err := f.takeOver("late"); err != nil || f.read("hosts.d/b1/before") != f.read("hosts.d/b1/after") {
		t.Errorf("%s\n%v", got, err)
	}
}

func TestTakeoverFindsFilesInItsOwnCheckout(t *testing.T) {
	f := newFleet(t, map[string]string{"files/one": "1", "site.yml": site(`
- hosts: b1
  tasks:
  - set_fact: {first: "{{ lookup('first_found', playbook_dir ~ '/files/one') }}", tree: "{{ query('filetree', 'files') }}"}
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "{{ first }} {{ tree[0].src }}", dest: "{{ dir }}/paths"}`)})
	moved := filepath.Join(f.dir, "moved")
	got, err := f.takeOver("late", f.mover())
	if paths := f.read("hosts.d/b1/paths"); err != nil || paths != moved+"/files/one "+moved+"/files/one" {
		t.Errorf("the paths are %q\n%s\n%v", paths, got, err)
	}
}

func TestTakeoverAfterTheRunHasWrittenAFileThatALookupNames(t *testing.T) {
	f := newFleet(t, map[string]string{"edited": "old", "site.yml": site(`
- hosts: b1
  tasks:
  - copy: {content: fetched, dest: "{{ dir }}/key"}
  - fetch: {src: "{{ dir }}/key", dest: files/key, flat: true}
  - shell: echo new >{{ playbook_dir }}/edited
  - copy: {content: "{{ lookup('password', 'made') }}", dest: "{{ dir }}/before"}
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "{{ lookup('file', 'key') }} {{ lookup('file', 'edited') }} {{ lookup('password', 'made') }}", dest: "{{ dir }}/after"}`)})
	got, err := f.takeOver("late")
	if after := f.read("hosts.d/b1/after"); err != nil || after != "fetched new "+f.read("hosts.d/b1/before") {
		t.Errorf("the lookups have read %q\n%s\n%v", after, got, err)
	}
}

func TestTakeoverLetsCreatesAndRemovesDecide(t *testing.T) {
	t.Parallel()
	const (
		done     = `shell: "touch made; echo ran >>log", args: {chdir: "{{ dir }}", creates: made}`
		removed  = `shell: "rm conf; echo ran >>log", args: {chdir: "{{ dir }}", removes: conf}`
		cutShort = `shell: "test -s log && touch made; echo ran >>log; echo said", args: {chdir: "{{ dir }}", creates: made}`
		finished = "copy=changed, shell=changed, saw=ok, restart=changed;"
		failed   = "copy=changed, shell=failed;"
	)
	for name, c := range map[string]struct{ task, want, log, err string }{
		"created":               {done + ", failed_when: false", finished, "ran", ""},
		"removed":               {removed, finished, "ran", ""},
		"cut short":             {cutShort, finished, "ran ran", ""},
		"cut short, registered": {cutShort + ", register: r", "shell=changed, saw said=ok, restart=changed;", "ran ran", ""},
		"created, registered":   {done + ", register: r, ignore_errors: true", failed, "ran", "may not have finished"},
		"created, judged":       {done + ", failed_when: _task.result.stdout != ''", failed, "ran", "exit status and output are not known"},
		"no guard":              {`shell: "echo ran >>{{ dir }}/log"`, failed, "ran", "lost during a command"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1
  tasks:
  - copy: {content: x, dest: "{{ dir }}/conf"}
  - {` + c.task + `, notify: restart}
  - say: saw {{ r.stdout | default('') }}
  handlers:
  - {name: restart, command: "true"}`)})
			got, err := f.takeOver("log")
			if log := f.read("hosts.d/b1/log"); !strings.Contains(got, c.want) || log != c.log || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("the log is %q\n%s\n%v", log, got, err)
			}
		})
	}
}

func TestTakeoverOfAGuardedCommandBetweenOthers(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1
  tasks:
  - {name: guarded, shell: "echo first >>{{ dir }}/order", args: {creates: "{{ dir }}/made"}}
  - {name: before, shell: "echo before >>{{ dir }}/order"}
  - {name: cut short, shell: "test -s log && touch made; echo ran >>log", args: {chdir: "{{ dir }}", creates: made}}
  - {name: after, shell: "echo after >>{{ dir }}/order"}`)})
	got, err := f.takeOver("log")
	if order, log := f.read("hosts.d/b1/order"), f.read("hosts.d/b1/log"); err != nil || order != "first before after" || log != "ran ran" {
		t.Errorf("the order is %q, and the log %q\n%s\n%v", order, log, got, err)
	}
}

func TestTheJournalHasALargeAnswerOnce(t *testing.T) {
	var big strings.Builder
	for big.Len() < 50_000 {
		big.WriteString(rand.Text()) // which does not compress well
	}
	f := newFleet(t, map[string]string{"files/big": big.String(), "site.yml": site(`
- hosts: b1
  vars: {big: "{{ lookup('file', 'big') }}"}
  tasks:
  - {debug: , loop: "{{ range(40) }}", when: big == ''}
  - set_fact: {kept: "{{ big }}"}
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "{{ kept == big }}", dest: "{{ dir }}/same"}`)})
	got, err := f.takeOver("late")
	size := 0
	for _, page := range f.run.Pages() {
		size += len(page.Data)
	}
	if same := f.read("hosts.d/b1/same"); err != nil || same != "True" || size > 4*big.Len() {
		t.Errorf("the journal has %d bytes, and the comparison is %q\n%s\n%v", size, same, got, err)
	}
}

// The list stands for one such as ansible_play_hosts, which a replay may see at another moment.
func TestTakeoverKeepsAChoiceFromAListThatHasChanged(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1
  vars: {names: "{{ range(30 if (dir ~ '/late') is file else 20) | map('string') | list }}"}
  tasks:
  - set_fact: {chosen: "{{ names | random }} {{ names | shuffle | join(',') }} {{ lookup('random_choice', *names) }}"}
  - copy: {content: "{{ chosen }}", dest: "{{ dir }}/before"}
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "{{ chosen }}", dest: "{{ dir }}/after"}`)})
	got, err := f.takeOver("late")
	if before, after := f.read("hosts.d/b1/before"), f.read("hosts.d/b1/after"); err != nil || before != after {
		t.Errorf("before %q, after %q\n%s\n%v", before, after, got, err)
	}
}

func TestTakeoverRepeatsOnlyHarmlessLookupsWhoseTermsHaveMoved(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ lookup, want, calls, err string }{
		"file":             {"'file', path ~ '/text'", "text", "", ""},
		"pipe":             {"'pipe', 'echo call >>' ~ dir ~ '/calls; echo ' ~ path", "", "call", "cannot be resumed"},
		"pipe in template": {"'template', path ~ '/t.j2'", "", "call", "cannot be resumed"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1
  vars: {path: "{{ playbook_dir | dirname }}/{{ playbook_dir | basename | upper }}-shared"}
  tasks:
  - set_fact: {got: "{{ lookup(` + c.lookup + `) }}"}
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "{{ got }}", dest: "{{ dir }}/after"}`)})
			for _, dir := range []string{"B-shared", "MOVED-shared"} {
				f.write(dir+"/text", "text")
				f.write(dir+"/t.j2", "{{ lookup('pipe', 'echo call >>' ~ dir ~ '/calls') }}")
			}
			got, err := f.takeOver("late", f.mover())
			if after, calls := f.read("hosts.d/b1/after"), f.read("hosts.d/b1/calls"); after != c.want || calls != c.calls || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("after %q, calls %q\n%s\n%v", after, calls, got, err)
			}
		})
	}
}

func TestTakeoverKeepsWhatPluginsInPythonHaveAnswered(t *testing.T) {
	needAnsible(t)
	f := newFleet(t, map[string]string{
		"lookup_plugins/counted.py": `from ansible.plugins.lookup import LookupBase

class LookupModule(LookupBase):
    def run(self, terms, variables=None, **kwargs):
        with open(terms[0], "a") as log:
            log.write("call\n")
        return [variables["lazy"]]
`,
		"filter_plugins/chance.py": `import uuid

class FilterModule:
    def filters(self):
        return {"random_id": lambda prefix: prefix + uuid.uuid4().hex}
`,
		"site.yml": site(`
- hosts: b1
  vars: {lazy: "{{ 999999999 | random }}"}
  tasks:
  - set_fact: {drawn: "{{ lookup('counted', dir ~ '/calls') }} {{ lazy }} {{ 'id' | random_id }}"}
  - copy: {content: "{{ drawn }}", dest: "{{ dir }}/before"}
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "{{ drawn }}", dest: "{{ dir }}/after"}`),
	})
	got, err := f.takeOver("late")
	if before, after, calls := f.read("hosts.d/b1/before"), f.read("hosts.d/b1/after"), f.read("hosts.d/b1/calls"); err != nil || before != after || calls != "call" {
		t.Errorf("before %q, after %q, calls %q\n%s\n%v", before, after, calls, got, err)
	}
}
