package recordscript_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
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

func TestNextRunRepeatsWhatDependsOnARestoredFile(t *testing.T) {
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
		"after a test":       `{shell: "true check && cp {{ dir }}/conf {{ dir }}/loaded", when: conf is changed, changed_when: false}`,
		"copied result":      `{set_fact: {kept: "{{ conf }}"}}` + "\n  - {" + loadConf + ", when: kept is changed}",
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
			l.sh(`printf A | tee other conf loaded; echo '- ` + loadConf + `' >../load.yml`)
			l.apply(l.version("B", lines))
			l.hosts = []string{"a"} // as with --limit
			l.mustUndo(undo.Recipe{})
			l.hosts = []string{"a", "b"}
			l.sh(`grep A other; grep A conf; grep B loaded`)
			l.variables = "hrun_record=false"
			l.mustReloadOnce(l.version("A", lines))
		})
	}
}

// mustReloadOnce expects a check to find work, an apply to load version A, and the next one to change nothing.
func (l *lab) mustReloadOnce(r recipes.Recipe) {
	l.t.Helper()
	checked, err := l.run(true, r)
	if err != nil || checked.Pending() == nil {
		l.t.Errorf("the check finds no work, or fails: %v", err)
	}
	l.apply(r)
	l.sh(`grep A loaded`)
	l.mustBeInSync(r)
}

func (l *lab) mustBeInSync(r recipes.Recipe) {
	l.t.Helper()
	if changed := l.apply(r).Changed(); len(changed) > 0 {
		l.t.Errorf("%v changed", changed)
	}
}

const reloadIfChanged = ", register: conf}\n  - {" + loadConf + ", when: conf is changed}\n"

func TestEachKindOfTaskReportsARestoredPath(t *testing.T) {
	t.Parallel()
	const inTree = `ln -s app/conf conf; mkdir app; `
	for name, c := range map[string]struct{ start, task string }{
		"second of two": {"", `lineinfile: {path: "{{ dir }}/conf", line: x, create: true}, register: first}
  - {lineinfile: {path: "{{ dir }}/conf", regexp: "[AB]", line: "{{ version }}"}`},
		"ini":       {"", `ini_file: {path: "{{ dir }}/conf", section: s, option: o, value: "{{ version }}"}`},
		"link":      {"", `file: {path: "{{ dir }}/conf", src: "{{ version }}/conf", state: link}`},
		"delegated": {"", writeConf + ", delegate_to: b"},
		"directory": {inTree + "touch A/more B/more", `copy: {src: "{{ dir }}/{{ version }}/", dest: "{{ dir }}/app"}`},
		"download":  {"", `get_url: {url: "file://{{ dir }}/{{ version }}/conf", dest: "{{ dir }}/conf", checksum: "sha256:{{ version | hash('sha256') }}"}`},
		"archive":   {inTree + "for v in A B; do tar -C $v -cf $v.tar conf; done", `unarchive: {src: "{{ dir }}/{{ version }}.tar", dest: "{{ dir }}/app", remote_src: true}`},
		"checkout": {
			inTree + "ln -s . here; git init -q --template= r; cd r; for v in A B; do echo $v >conf; git add .; git -c user.name=a -c user.email=a@example.com commit -qm $v; git tag $v; done",
			`git: {repo: "{{ dir }}/r", dest: "{{ dir }}/here/app", version: "{{ version }}"}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testenv.NeedPrograms(t, "git", "tar", "curl")
			lines := "  tasks:\n  - {" + c.task + reloadIfChanged
			l := newPair(t)
			l.sh("mkdir A B; printf A >A/conf; printf B >B/conf; touch -d @1000 A/conf; " + c.start)
			l.apply(l.version("A", lines))
			l.apply(l.version("B", lines))
			l.mustUndo(undo.Recipe{})
			l.sh(`grep A conf; grep B loaded`)
			l.mustReloadOnce(l.version("A", lines))
			l.apply(l.version("B", lines))
			l.mustBeInSync(l.version("B", lines))
		})
	}
}

func TestRecipeSeesARestoredFileAsChanged(t *testing.T) {
	t.Parallel()
	for _, inLaterStage := range []bool{false, true} {
		l := newLab(t)
		l.sh("ln -s . here")
		load := func(h *recipes.Host, r recipes.Result) error {
			if r.Changed {
				h.Do(command.Run{Name: "load", Script: sh.Cmd("cp", l.path("conf"), l.path("loaded"))})
			}
			return nil
		}
		version := func(v string) recipeFunc {
			return func(p *recipes.Play) error {
				h := p.Stage("write", p.Inventory.Hosts()).Hosts[0]
				conf := h.Task(file.Content{Path: l.path("here/conf"), Body: v, Mode: 0o644})
				if !inLaterStage {
					h.After(conf, load)
					return nil
				}
				r, known := p.Result(conf)
				if !known {
					return nil
				}
				return load(p.Stage("load", p.Inventory.Hosts()).Hosts[0], r)
			}
		}
		l.apply(version("A"))
		l.apply(version("B"))
		l.mustUndo(undo.Recipe{})
		l.mustReloadOnce(version("A"))
	}
}

func TestRestoredFileIsReportedNoMoreThanNeeded(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh("printf A >conf")
	const lines = "  tasks:\n  - {" + writeConf + reloadIfChanged
	l.apply(l.version("B", "  tasks: [{"+writeConf+"}]"))
	l.mustUndo(undo.Recipe{})
	l.mustBeInSync(l.version("A", lines)) // nothing could depend on that change

	l.apply(l.version("B", lines))
	l.mustUndo(undo.Recipe{})
	l.mustBeInSync(l.version("A", `  tasks:
  - {`+writeConf+`}
  - {copy: {dest: "{{ dir }}/conf", content: first, force: false}, register: created}
  - {file: {path: "{{ dir }}/conf", mode: u+r}, register: mode}
  - {file: {path: "{{ dir }}", state: directory}, register: directory}
`))
	l.sh("ls ../state/owed/restored-*")
	l.apply(l.version("C", lines))
	l.mustBeInSync(l.version("C", lines))

	l.options.Run.Time = time.Now().Add(hostrecord.MaxAge + time.Hour)
	l.mustBeInSync(l.version("C", lines))
	l.sh(`[ -z "$(ls ../state/owed)" ]`)
}

func TestUndoRefusesIfAConditionComparesVersions(t *testing.T) {
	t.Parallel()
	const (
		stat    = `stat: {path: "{{ dir }}/conf"}`
		differs = "old.stat.checksum != conf.checksum"
	)
	for name, c := range map[string]struct{ read, reload string }{
		"stat":    {stat, "{" + loadConf + ", when: " + differs + ", changed_when: false}"},
		"fact":    {stat, `{set_fact: {due: "{{ ` + differs + ` }}"}}` + "\n  - {" + loadConf + ", when: due}"},
		"command": {`command: "cat {{ dir }}/conf", changed_when: false`, "{" + loadConf + ", when: old.stdout != version}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			lines := "  tasks:\n  - {" + c.read + ", register: old}\n  - {" + writeConf + ", register: conf}\n  - " + c.reload
			l := newLab(t)
			l.sh(`printf A | tee conf loaded`)
			l.apply(l.version("B", lines))
			l.mustRefuse(undo.Recipe{}, "the next apply would skip")
			l.mustUndo(undo.Recipe{Partial: true})
			l.sh(`grep B conf`)
			if warnings := l.mustUndo(undo.Recipe{Force: true}); !strings.Contains(warnings, "repeat it by hand") {
				t.Errorf("warnings: %s", warnings)
			}
			l.sh(`grep A conf`)
		})
	}
}

func TestUndoNamesAFileThatWasReadBeforeItsChange(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`printf A >conf`)
	l.apply(l.version("B", `  tasks: [{stat: {path: "{{ dir }}/conf"}, register: old},
    {`+writeConf+"}, {"+loadConf+", when: old.stat.exists}]"))
	if warnings := l.mustUndo(undo.Recipe{}); !strings.Contains(warnings, "conf before changing it") {
		t.Errorf("warnings: %s", warnings)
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

func TestCommandThatNamesTheRootReadsNoFile(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`printf A >conf`)
	l.apply(l.version("B", `  tasks: [{command: "df /", register: space, changed_when: false},
    {`+writeConf+`}, {command: "true", when: space.rc == 0}]`))
	if warnings := l.mustUndo(undo.Recipe{}); strings.Contains(warnings, "conf") {
		t.Errorf("warnings: %s", warnings)
	}
	l.sh(`grep A conf`)
}
