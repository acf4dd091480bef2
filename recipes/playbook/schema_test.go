package playbook_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// afterACommand returns the body of a play that leaves a trace before it reaches a task.
func afterACommand(task string) string {
	return "\ntasks:\n- shell: echo ran >{{ dir }}/log\n- " + task
}

func TestInvalidConstantsAreRefusedBeforeTheRun(t *testing.T) {
	l := newLab(t, "a")
	for task, want := range map[string]string{
		`file: {path: "{{ dir }}/x", state: directroy}`:                                 `site.yml:5: file: state is "directroy", but must be`,
		`file: path={{ dir }}/x state=directroy`:                                        `state is "directroy"`,
		`{file: {path: "{{ dir }}/x"}, args: {recurse: maybe}}`:                         `recurse must be true or false, not "maybe"`,
		`{file: {path: "{{ dir }}/x"}, module_defaults: {file: {state: gone}}}`:         `state is "gone"`,
		`{copy: {content: "{{ dir }}"}, module_defaults: {file: {dest: /x}}}`:           "dest is required",
		`copy: {content: "{{ dir }}"}`:                                                  "dest is required",
		`copy: {dest: "{{ dir }}/x"}`:                                                   "src or content is required",
		`copy: {dest: "{{ dir }}/x", src: a, content: b}`:                               "mutually exclusive",
		`copy: {dest: "{{ dir }}/x", src: a, remote_src: true, decrypt: false}`:         "decrypt cannot be combined",
		`lineinfile: {dest: "{{ dir }}/x", line: a, insertafter: b, insertbefore: c}`:   "mutually exclusive: insertbefore|insertafter",
		`mount: {path: "{{ dir }}/x", state: mounted, src: none}`:                       "fstype, which state=mounted needs",
		`wait_for: {path: "{{ dir }}", timeout: soon}`:                                  `timeout must be an integer, not "soon"`,
		`uri: {url: "{{ dir }}", headers: [a]}`:                                         "headers must be a mapping",
		`package: {name: "{{ dir }}", state: instaled}`:                                 `state is "instaled"`,
		`deb822_repository: {name: "{{ dir }}", types: [deb, rpm]}`:                     `types is "rpm"`,
		`lineinfile: {dest: "{{ dir }}/x", line: a, state: null}`:                       "state is null, but must be one of",
		`meta: flush_handler`:                                                           `did you mean "flush_handlers"`,
		`pause: {seconds: 1, minutes: 1}`:                                               "mutually exclusive",
		`file: {path: /nonexistent/x, mode: u=xyz}`:                                     "mode is neither octal",
		`{file: {path: /nonexistent/x, state: hunter22}, no_log: true}`:                 "the reason is hidden",
		`{block: [{file: {path: /nonexistent/x, state: hunter22}}], no_log: "{{ x }}"}`: "the reason is hidden",
	} {
		_, err := l.client().Apply(l.Context(), l.play(afterACommand(task)))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter22") || l.read("a/log") != "" {
			t.Fatalf("%s: got %v after %q, want an error with %q before the run", task, err, l.read("a/log"), want)
		}
	}
}

func TestPlaybookThatAnsibleFinishesIsNotRefused(t *testing.T) {
	l := newLab(t, "a")
	l.write("included.yml", "- copy: {content: included}\n")
	result := l.apply(l.play(`
vars: {target: {dest: "{{ dir }}/args"}, key: dest}
tasks:
- {name: ignored, file: {path: /x, state: directroy}, ignore_errors: true}
- {name: excused, file: {path: /x, state: directroy}, failed_when: false}
- {name: skipped, file: {path: /x, state: directroy}, when: false}
- {block: [{name: rescued, copy: {content: a}}], rescue: [{name: rescue, debug: }]}
- {name: args, copy: {content: a}, args: "{{ target }}"}
- {name: key, copy: {content: a, "{{ key }}": "{{ dir }}/key"}}
- {name: omitted, copy: {content: a, src: "{{ omit }}", dest: "{{ dir }}/omitted"}}
- {name: empty, copy: {content: a, src: "", dest: "{{ dir }}/empty"}}
- {name: overridden, file: {path: "{{ dir }}", state: directory}, module_defaults: {file: {state: gone}}}
- {name: lenient, fetch: {src: "{{ dir }}/key", dest: "{{ dir }}/fetched", flat: maybe}}
- block: [{include_tasks: included.yml}]
  module_defaults: {ansible.builtin.copy: {dest: "{{ dir }}/defaults"}}
- {name: alias, copy: {content: a, dest: "{{ dir }}/key", thirsty: false, force: true, mode: "0600"}}`))
	l.expect(l.read("a/args")+l.read("a/key")+l.read("a/omitted")+l.read("a/empty")+l.read("a/defaults"), "aaaaincluded")
	if got := fmt.Sprint(result.Warnings); len(result.Warnings) != 2 || !strings.Contains(got, "(and 1 more)") {
		t.Errorf("got %q, want warnings about the state and about dest", result.Warnings)
	}
	if !strings.HasSuffix(l.results(), "alias=ok") {
		t.Errorf("the alias has not won over the name: %s", l.results())
	}
}

func TestChoiceThatOnlyAnsibleHasIsBridged(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- {name: own, uri: {url: "file://{{ dir }}/log", headers: '{"A": "b"}'}, failed_when: false}
- {name: constant, hostname: {name: a, use: generic}, check_mode: true, failed_when: false}
- {name: computed, hostname: {name: a, use: "{{ 'generic' }}"}, check_mode: true, failed_when: false}`))
	l.expect(l.bridged(), "constant, computed")
}

func TestNullInPlaceOfADefaultIsBridged(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- {name: default, ping: {data: null}}
- {name: none, file: {path: "{{ dir }}", owner: null}}
- {name: raw, debug: {msg: null}, register: said, failed_when: said.msg is not none}
- {name: lenient, git: {repo: "{{ dir }}/none", dest: "{{ dir }}/clone", executable: null}, failed_when: false}`))
	l.expect(l.bridged(), "default")
}

func TestWhatOnlyAnsibleHasNamesWhatToInstall(t *testing.T) {
	bin := t.TempDir()
	if err := os.Symlink("/bin/sh", bin+"/sh"); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	l := newSerialLab(t, "a")
	const choice = "hrun does not implement type=X25519; Ansible's own module needs ansible-core"
	l.fails(choice, l.play(afterACommand(`openssl_privatekey: {path: "{{ dir }}/key", type: X25519}`)))
	l.fails(`"backup"; Ansible's own module may, but needs ansible-core`, l.play(afterACommand(`openssl_privatekey: {path: /x, backup: true}`)))
	l.expect(l.read("a/log"), "")
	l.fails(choice, l.play(`
tasks: [{openssl_privatekey: {path: "{{ dir }}/key", type: "{{ 'X25519' }}"}, failed_when: false}]`))
}
