package playbook_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestCheckPlansFromEarlierChanges(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ tasks, want string }{
		"one file": {`
- {name: base, copy: {content: "[s]\na=1\n", dest: "{{ dir }}/old/f"}}
- {name: line, lineinfile: {path: "{{ dir }}/old/f", line: kept}}
- {name: same, lineinfile: {path: "{{ dir }}/old/f", line: a=1}}
- {name: option, ini_file: {path: "{{ dir }}/old/f", section: s, option: b, value: "2"}}`,
			"base=planned line=planned same=ok option=planned"},
		"refilled directory": {`
- {name: remove, file: {path: "{{ dir }}/old", state: absent}}
- {name: make, file: {path: "{{ dir }}/old", state: directory}}
- {name: fill, copy: {content: "kept\n", dest: "{{ dir }}/old/f"}}`,
			"remove=planned make=planned fill=planned"},
		"planned link": {`
- {name: link, file: {path: "{{ dir }}/l", src: old/f, state: link}}
- {name: through, lineinfile: {path: "{{ dir }}/l", line: new}}
- {name: target, lineinfile: {path: "{{ dir }}/old/f", line: new}}`,
			"link=planned through=planned target=ok"},
		"backup": {`
- {name: close, file: {path: "{{ dir }}/old", mode: "0700"}}
- {name: write, copy: {content: new, dest: "{{ dir }}/old/f", mode: "0600", backup: true}}
- {name: all, file: {path: "{{ dir }}/old", recurse: true, mode: "u=rwX,go="}}`,
			"close=planned write=planned all=planned"},
		"command that names a file": {`
- {name: run, shell: "echo new >{{ dir }}/old/f"}
- {name: named, lineinfile: {path: "{{ dir }}/old/f", line: kept}}
- {name: other, file: {path: "{{ dir }}/old", state: directory}}`,
			"run=planned named=waiting other=ok"},
		"task that only waits": {`
- {name: read, command: echo 1, changed_when: false, register: version}
- {name: maybe, file: {path: "{{ dir }}/old/f", state: absent}, when: version.stdout == '2'}
- {name: unrelated, file: {path: "{{ dir }}/none", state: absent}}
- {name: related, lineinfile: {path: "{{ dir }}/old/f", line: kept}}
- {name: ruled out, fail: {}, when: [version.stdout == '1', false]}`,
			"read=ok maybe=waiting unrelated=ok related=waiting"},
		"relative paths": {`
- {name: run, shell: "cd \"$D\" && rm -f old/f", environment: {D: "{{ dir }}"}}
- {name: named, lineinfile: {path: "{{ dir }}/old/f", line: kept, create: true}}
- {name: other, file: {path: "{{ dir }}/old", state: directory}}`,
			"run=planned named=waiting other=ok"},
		"program in a directory": {`
- {name: run, command: env true, args: {chdir: "{{ dir }}/old"}}
- {name: inside, lineinfile: {path: "{{ dir }}/old/f", line: kept}}`,
			"run=planned inside=waiting"},
		"command that only waits": {`
- {name: read, command: echo 1, changed_when: false, register: version}
- {name: maybe, shell: "touch $TOOL", environment: {TOOL: "{{ dir }}/tool"}, when: version.stdout == '1'}
- {name: look, stat: {path: "{{ dir }}/tool"}, register: tool}
- {name: insist, assert: {that: tool.stat.exists}}`,
			"read=ok maybe=waiting look=ok insist=waiting"},
		"search by name": {`
- {name: edit, lineinfile: {path: "{{ dir }}/old/f", line: new}}
- {name: others, find: {paths: "{{ dir }}/old", patterns: "*.key"}}
- {name: same, find: {paths: "{{ dir }}/old", patterns: "f*"}}
- {name: add, copy: {dest: "{{ dir }}/old/a.key", content: a}}
- {name: again, find: {paths: "{{ dir }}/old", patterns: "*.key"}}`,
			"edit=planned others=ok same=waiting add=planned again=waiting"},
		"version of a program": {`
- {name: edit, lineinfile: {path: "{{ dir }}/old/f", line: new}}
- {name: version, command: env --version, changed_when: false, check_mode: false}
- {name: replace, copy: {dest: "{{ dir }}/old/env", content: a}}
- {name: again, command: env --version, changed_when: false, check_mode: false}`,
			"edit=planned version=ok replace=planned again=waiting"},
		"listing of the working directory": {`
- {name: add, copy: {dest: "{{ dir }}/old/g", content: a}}
- {name: list, command: ls, args: {chdir: "{{ dir }}/old"}, changed_when: false, check_mode: false}`,
			"add=planned list=waiting"},
		"change that is expected to fail": {`
- {name: first, copy: {dest: "{{ dir }}/g", content: a}}
- {name: ignored, copy: {dest: "{{ dir }}/h", content: a}, failed_when: true, ignore_errors: true}`,
			"first=planned ignored=rescued"},
		"rejected content": {`
- block: [{name: write, copy: {dest: "{{ dir }}/g", content: a, validate: "false %s"}}]
  rescue: [{name: undo, copy: {dest: "{{ dir }}/h", content: a}}]`,
			"write=rescued undo=planned"},
		"results of a waiting loop": {`
- {name: list, command: echo x, register: names}
- {name: look, stat: {path: "{{ dir }}/{{ item }}"}, loop: "{{ names.stdout_lines }}", register: looks}
- {name: use, debug: {}, loop: "{{ looks.results | default([]) }}"}`,
			"list=planned look=waiting use=waiting"},
		"source on the control node": {`
- {name: write, copy: {content: new, dest: "{{ dir }}/old/f"}, delegate_to: localhost}
- {name: send, copy: {src: "{{ dir }}/old/f", dest: "{{ dir }}/sent"}}`,
			"write=planned send=waiting"},
		"planned content": {`
- {name: write, copy: {content: new, dest: "{{ dir }}/old/f"}}
- {name: read, slurp: {src: "{{ dir }}/old/f"}, register: r}
- {name: use, assert: {that: r.content | b64decode == 'new'}}`,
			"write=planned read=ok use=ok"},
		"temporary file": {`
- {name: make, tempfile: {path: "{{ dir }}/old"}}
- {name: find, find: {paths: "{{ dir }}/old"}}`,
			"make=planned find=waiting"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("a/old/f", "kept\n")
			site := l.play("\ntasks:" + c.tasks)
			l.check(site)
			l.expect(l.results(), c.want)
			l.planAndApply(site)
		})
	}
}

func TestCheckFollowsAHardLinkIntoATree(t *testing.T) {
	l := newLab(t, "a")
	l.write("a/other/f", "")
	if err := os.Link(l.write("a/old/f", ""), l.dir+"/a/hard"); err != nil {
		t.Fatal(err)
	}
	site := l.play(`
tasks:
- {name: close, file: {path: "{{ dir }}/hard", mode: "0200"}}
- {name: other, find: {paths: "{{ dir }}/other"}}
- {name: search, find: {paths: "{{ dir }}/old", patterns: f}}
- {name: open, file: {path: "{{ dir }}/old", recurse: true, mode: u+r}}`)
	l.check(site)
	l.expect(l.results(), "close=planned other=ok search=waiting open=planned")
	l.planAndApply(site)
}

func TestHiddenContentStaysOutOfLaterDiffs(t *testing.T) {
	t.Parallel()
	for _, keyword := range []string{"no_log: true", "diff: false"} {
		t.Run(keyword, func(t *testing.T) {
			l := newLab(t, "a")
			l.check(l.play(`
tasks:
- {name: write, copy: {content: "swordfish\nb\n", dest: "{{ dir }}/f"}, ` + keyword + `}
- {name: edit, lineinfile: {path: "{{ dir }}/f", line: more}}`))
			l.expect(l.results(), "write=planned edit=waiting")
			if shown := fmt.Sprint(l.events); strings.Contains(shown, "swordfish") {
				t.Errorf("the events show the content: %s", shown)
			}
		})
	}
}
