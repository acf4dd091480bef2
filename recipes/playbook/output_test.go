package playbook_test

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
)

// flood prints more than hrun keeps.
const flood = "head -c 17000000 /dev/zero"

func TestCutOutputIsNeverRead(t *testing.T) {
	t.Parallel()
	for name, task := range map[string]string{
		"command": "command: " + flood,
		"raw":     "raw: " + flood + " >&2",
		"failed":  "shell: " + flood + "; false",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.fails("16 MiB", l.play("\ntasks: [{"+task+", register: r, failed_when: false}]"))
		})
	}
	t.Run("unread", func(t *testing.T) {
		l := newLab(t, "a")
		l.apply(l.play("\ntasks: [command: " + flood + "]"))
	})
	t.Run("After", func(t *testing.T) {
		l := newLab(t, "a")
		l.fails("16 MiB", recipe(func(p *recipes.Play) error {
			return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
				h.After(h.Task(command.Run{Name: "flood", Script: flood}), func(*recipes.Host, recipes.Result) error { return nil })
				return nil
			}))
		}))
	})
	t.Run("Result", func(t *testing.T) {
		l := newLab(t, "a")
		l.fails("16 MiB", recipe(func(p *recipes.Play) error {
			var step recipes.Step
			err := p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
				step = h.Task(command.Run{Name: "flood", Script: flood})
				return nil
			}))
			p.Result(step)
			return err
		}))
	})
}

func TestWaitForSearchesAllOfAFile(t *testing.T) {
	l := newLab(t, "a")
	line := strings.Repeat("x", 999) + "\n"
	l.write("a/log", "ready 1\n"+strings.Repeat(line, 15_999)+strings.Repeat("y", 985)+"\nacross the cut 2\n"+line)
	l.apply(l.play(`
tasks:
- {wait_for: {path: "{{ dir }}/log", search_regex: 'ready (\d)', timeout: 100}, register: first}
- {wait_for: {path: "{{ dir }}/log", search_regex: 'across.* (\w+)$', timeout: 100}, register: late}
- assert: {that: "first.match_groups + late.match_groups == ['1', '2']"}`))
}

func TestArgumentsThatAnsibleIgnores(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- {raw: "echo hi creates=/", register: raw}
- {fetch: {src: "{{ dir }}/log", dest: got, flat: true, mode: "0644"}, register: fetch}
- assert: {that: ["raw.stdout | trim == 'hi'", "'creates' in raw.warnings[0]", "'mode' in fetch.warnings[0]"]}`))
}

func TestProbeThatLacksAProgramFails(t *testing.T) {
	l := newLab(t, "a")
	// hrun always searches the system directories, so this stands in for the shell. The module never sees its status.
	if err := os.Chmod(l.write("bin/od", "#!/bin/sh\necho 'sh: 1: eval: od: not found' >&2; exit 127"), 0o755); err != nil {
		t.Fatal(err)
	}
	l.fails("od: not found", l.play(`
tasks:
- shell: tar -cf {{ dir }}/a.tar -C {{ dir }} log
- unarchive: {src: "{{ dir }}/a.tar", dest: "{{ dir }}", remote_src: true}
  environment: {PATH: "{{ playbook_dir }}/bin"}`))
}
