package recordscript_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/undo"
)

func TestUndoRefusesIfAConditionReadsWhatHasChanged(t *testing.T) {
	t.Parallel()
	const (
		withBackup = `{copy: {dest: "{{ dir }}/conf", content: "{{ version }}", backup: true}, register: conf}`
		compared   = `{stat: {path: "{{ dir }}/conf"}, register: old}, {` + writeConf + ", register: conf"
		differs    = "old.stat.checksum != conf.checksum"
		load       = "{" + loadConf + ", changed_when: false, when: "
		nextPlay   = "]\n- gather_facts: false\n  hosts: "
	)
	for name, tasks := range map[string]string{
		"backup":       withBackup + ", " + load + "conf.backup_file is defined}",
		"diff":         withBackup + `, {set_fact: {kept: "{{ conf }}"}}, ` + load + `"'diff' in kept"}`,
		"commit":       `{git: {repo: "{{ dir }}/r", dest: "{{ dir }}/app"}, register: app}, ` + load + "app.before != app.after}",
		"changed_when": compared + ", changed_when: " + differs + "}, " + load + "conf is changed}",
		"handler":      compared + ", notify: load}]\n  handlers: [" + load + differs + ", name: load}",
		"later play":   compared + `}, {set_fact: {due: "{{ ` + differs + ` }}"}}` + nextPlay + "a\n  tasks: [" + load + "due}",
		"delegated":    compared + "}, " + load + differs + ", delegate_to: b}",
		"other host":   compared + "}" + nextPlay + "b\n  tasks: [" + load + "hostvars.a.old.stat.checksum != hostvars.a.conf.checksum}",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testenv.NeedPrograms(t, "git")
			l := newPair(t)
			l.sh(`commit() { echo $1 >r/code; git -C r add .; git -C r -c user.name=a -c user.email=a@example.com commit -qm $1; }
printf A >conf; git init -q --template= r; commit A; git clone -q --template= --no-local "$PWD/r" app; commit B`)
			l.apply(l.version("B", "  tasks: ["+tasks+"]"))
			l.sh(`[ -e loaded ]`)
			l.hosts = []string{"a"} // as with --limit
			l.mustRefuse(undo.Recipe{}, "the next apply would skip")
		})
	}
}

func TestCommandOfOneHostDoesNotHoldTheFileOfAnother(t *testing.T) {
	t.Parallel()
	l := newPair(t)
	l.sh(`printf A | tee a b`)
	l.apply(l.playbook(`  tasks:
  - {copy: {dest: "{{ dir }}/{{ inventory_hostname }}", content: B, backup: true}, register: conf}
  - {command: "true", when: conf.backup_file is defined and inventory_hostname == 'b'}
`))
	l.hosts = []string{"a"}
	l.mustUndo(undo.Recipe{})
	l.sh(`grep A a`)
}

func TestEachTaskOfAPathReportsItOnce(t *testing.T) {
	t.Parallel()
	const (
		first  = "  tasks:\n" + `  - {lineinfile: {path: "{{ dir }}/conf", line: x}, register: first}` + "\n"
		second = `  - {lineinfile: {path: "{{ dir }}/conf", regexp: "[AB]", line: "{{ version }}"}` + reloadIfChanged
	)
	for name, between := range map[string]string{
		"failure":      first + "  - fail:\n" + second,
		"skipped":      first + "  - meta: end_play\n" + second,
		"other change": `  tasks: [{lineinfile: {path: "{{ dir }}/conf", line: y}}]`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			l.sh(`printf 'x\nA\n' >conf`)
			l.apply(l.version("B", first+second))
			l.mustUndo(undo.Recipe{})
			if _, err := l.run(false, l.version("A", between)); (err != nil) != (name == "failure") {
				t.Fatalf("error %v", err)
			}
			l.mustReloadOnce(l.version("A", first+second))
			l.mustBeInSync(l.version("A", strings.ReplaceAll(first+second, "{lineinfile", "{name: Renamed, lineinfile")))
		})
	}
}

func TestDataThatPassesThroughANewDirectoryIsKept(t *testing.T) {
	t.Parallel()
	for name, create := range map[string]string{
		"file":     `file: {path: "{{ dir }}/stage", state: directory}`,
		"tempfile": `tempfile: {path: "{{ dir }}", state: directory}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			l.sh(`mkdir data; echo rows >data/db; echo letters >mail; touch -d @1000 data/db mail`)
			l.apply(l.playbook(`  tasks:
  - {` + create + `, register: d}
  - shell: cd {{ dir }} && mv data mail {{ d.path }} && echo sesame >{{ d.path }}/key
  - copy: {src: "{{ d.path }}/data/", dest: "{{ dir }}/new", remote_src: true}
  - file: {path: "{{ d.path }}", state: absent}
`))
			l.sh(`grep -r letters "$record"; ! grep -r sesame "$record"/*/kept`)
			if warnings := l.mustUndo(undo.Recipe{}); strings.Count(warnings, "files that no task had written") != 1 {
				t.Errorf("warnings: %s", warnings)
			}
			l.sh(`grep rows new/db; [ "$(ls)" = new ]`)
		})
	}
}

func TestUndoLeavesTheLastCopyOfADirectory(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir data; echo rows >data/db; echo more >data/log`)
	l.apply(l.playbook(`  tasks:
  - copy: {src: "{{ dir }}/data/", dest: "{{ dir }}/new", remote_src: true}
  - command: rm -r {{ dir }}/data
`))
	l.mustUndo(undo.Recipe{})
	l.sh(`grep rows new/db`)
}

func TestReadingsOfAModuleNeedNoFlag(t *testing.T) {
	t.Parallel()
	for name, task := range map[string]string{
		"archive":   `unarchive: {src: "{{ dir }}/new.tar", dest: "{{ dir }}/app", remote_src: true}`,
		"directory": `copy: {src: "{{ dir }}/new/", dest: "{{ dir }}/app", remote_src: true}`,
		"download":  `get_url: {url: "file://{{ dir }}/new/code", dest: "{{ dir }}/app/conf", force: true}`,
		"backup":    `copy: {src: "{{ dir }}/app/conf", dest: "{{ dir }}/saved", remote_src: true}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testenv.NeedPrograms(t, "tar", "curl")
			l := newLab(t)
			l.sh(`mkdir app new; echo A | tee app/code app/conf; echo new >new/code; tar -C new -cf new.tar code`)
			l.apply(l.playbook("  tasks:\n  - {" + task + `, register: app}
  - lineinfile: {path: "{{ dir }}/app/conf", line: more}
  - {command: "true", when: app is changed}
`))
			l.mustUndo(undo.Recipe{})
			l.sh(`[ "$(sort -u app/*)" = A ]`)
		})
	}
}
