package recording_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/recipes"
)

const (
	writeConf = `copy: {dest: "{{ dir }}/conf", content: "{{ version }}"}`
	loadConf  = `command: "cp {{ dir }}/conf {{ dir }}/loaded"`
)

// newPair returns a lab with the hosts a and b, which have separate records.
func newPair(t *testing.T) *lab {
	l := newLab(t)
	l.hosts = []string{"a", "b"}
	l.apart = "b"
	return l
}

// version returns a playbook whose first play has some lines, and ends at once for b.
func (l *lab) version(v, lines string) recipes.Recipe {
	return l.playbook("  vars: {version: " + v + "}\n  pre_tasks: [{meta: end_host, when: inventory_hostname == 'b'}]\n" + lines)
}

func TestHandlerOfADelegatedTaskBecomesPendingOnItsOwner(t *testing.T) {
	t.Parallel()
	const lines = "  tasks: [{" + writeConf + ", delegate_to: b, notify: load}]\n  handlers: [{name: load, " + loadConf + ", delegate_to: b}]\n"
	l := newPair(t)
	l.apply(l.version("A", lines))
	l.apply(l.version("B", lines))
	l.mustUndo(undo.Recipe{})
	l.sh(`grep A conf; grep B loaded`)
	l.apply(l.version("A", lines))
	l.sh(`grep A loaded; [ -z "$(find .. -name 'to-*')" ]`)
}

func TestUndoLeavesAFileWhoseChangeMakesACommandRun(t *testing.T) {
	t.Parallel()
	for name, reload := range map[string]string{
		"test":               "{" + loadConf + ", when: conf is changed}",
		"attribute":          "{" + loadConf + ", when: conf.changed}",
		"block":              "{block: [{" + loadConf + "}], when: conf is changed}",
		"loop":               "{" + loadConf + `, loop: ["{{ conf }}"], when: item.changed}`,
		"fact":               `{set_fact: {due: "{{ conf.changed }}"}}` + "\n  - {" + loadConf + ", when: due | bool}",
		"include":            `{include_tasks: "{{ dir }}/../load.yml", when: conf is changed}`,
		"delegated":          "{" + loadConf + ", when: conf is changed, delegate_to: b}",
		"quiet":              `{shell: "reload() { cp conf loaded; }; cd {{ dir }}; reload", when: conf is changed, changed_when: false}`,
		"quiet, by any name": "{" + loadConf + ", when: conf is changed, changed_when: false}",
		"earlier fact":       `{set_fact: {due: "{{ conf.changed }}"}}` + "\n- hosts: a\n  gather_facts: false\n  tasks: [{" + loadConf + ", when: due | bool}]",
		"other host":         "meta: noop\n- hosts: b\n  gather_facts: false\n  tasks: [{" + loadConf + ", when: hostvars.a.conf is changed}]",
		"later play":         "meta: noop\n- hosts: a\n  gather_facts: false\n  tasks: [{" + loadConf + ", when: conf is changed}]",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			lines := `  tasks:
  - copy: {dest: "{{ dir }}/other", content: "{{ version }}"}
  - {` + writeConf + ", register: conf}\n  - " + reload + "\n"
			l := newPair(t)
			l.sh(`echo A | tee other conf loaded; echo '- ` + loadConf + `' >../load.yml`)
			l.apply(l.version("B", lines))
			l.mustRefuse(undo.Recipe{}, "the next apply would skip")
			l.mustUndo(undo.Recipe{Partial: true})
			l.sh(`grep A other; grep B conf`)
			l.apply(l.version("A", lines))
			l.sh(`grep A loaded`)
			if warnings := l.mustUndo(undo.Recipe{Force: true}); !strings.Contains(warnings, "repeat it by hand") {
				t.Errorf("warnings: %s", warnings)
			}
			l.sh(`grep B conf`)
		})
	}
}

func TestConditionsThatHideNothingNeedNoFlag(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir ../bin; echo '#!/bin/sh' >../bin/systemctl; chmod +x ../bin/systemctl`)
	l.apply(l.version("A", `  tasks:
  - {`+writeConf+`, register: conf}
  - {command: "true", when: conf is succeeded}
  - {command: "grep A {{ dir }}/conf", when: conf is changed, changed_when: false}
  - {command: "{{ dir }}/../bin/systemctl daemon-reload", when: conf is changed}
  - {copy: {dest: "{{ dir }}/stamp", content: new}, when: conf is changed}
`))
	l.mustUndo(undo.Recipe{})
	l.sh(`[ -z "$(ls)" ]`)
}
