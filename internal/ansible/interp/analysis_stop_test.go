package interp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// atP is for [forEach]. It describes the stop at a task that follows [unknown].
func atP(describe func(interp.Stop) string) func(*lab, string) string {
	return func(l *lab, task string) (text string) {
		analyzedProject(l)
		for _, name := range []string{"templates/a-1.j2", "templates/a-2.j2", "files/tree/leaf"} {
			l.write(name, "")
		}
		l.analyze(l.tasks(unknown+"{name: P, "+task+"}"), nil, func(stop interp.Stop) { text += describe(stop) })
		return strings.ReplaceAll(text, l.dir+"/", "")
	}
}

func TestStopSaysWhetherAndHowItsTaskRuns(t *testing.T) {
	forEach(t, "h", map[string]example{
		"reader":        {"stat: {path: /x}", "runs"},
		"skipped":       {"ping: , when: false", ""},
		"in doubt":      {"ping: , " + maybe, "doubtful runs"},
		"no_log":        {"ping: , no_log: true", "hidden runs"},
		"writer":        {"copy: {dest: /x}", "runs writes"},
		"force":         {"copy: {dest: /x, force: true}", "runs writes"},
		"no force":      {"copy: {dest: /x, force: false}", "keeps runs writes"},
		"unknown force": {"template: {dest: /x, force: '{{ out.rc == 0 }}'}", "keeps runs writes"},
	}, atP(func(stop interp.Stop) string {
		doubts, runs := stop.Doubts()
		return namesOf(map[string]bool{"runs": runs, "doubtful": len(doubts) > 0, "hidden": stop.Hidden(), "writes": stop.Writes(), "keeps": stop.KeepsExisting()})
	}))
}

func TestStopSaysWhatEachItemWritesAndRenders(t *testing.T) {
	forEach(t, "h", map[string]example{
		"items":            {"file: {name: '/{{ item }}'}, loop: [a, b]", "/a /b"},
		"unknown part":     {"file: {path: '/{{ x }}/{{ out.stdout }}'}", "/base/*"},
		"file":             {"copy: {src: tree/leaf, dest: /d}", "/d /d/leaf"},
		"tree":             {"copy: {src: tree, dest: /d}", "/d /d/*"},
		"checkout":         {"git: {repo: /r, dest: /d}", "/d /d/*"},
		"template":         {"template: {src: a-1.j2, dest: /d}", "/d /d/a-1.j2 templates/a-1.j2"},
		"unknown template": {"template: {src: 'a-{{ out.rc }}.j2', dest: /d}", "/d templates/a-1.j2 templates/a-2.j2"},
	}, atP(func(stop interp.Stop) string {
		var all []string
		for _, item := range stop.Items() {
			for _, d := range item.Destinations() {
				all = append(all, d.Path)
			}
			all = append(all, item.Source().Templates...)
		}
		return strings.Join(all, " ")
	}))
}

func TestAnalysisNamesEachDefinitionAndItsDoubts(t *testing.T) {
	l := newLab(t, "h")
	analyzedProject(l)
	l.write("roles/r/defaults/main.yml", "x: 1")
	l.write("roles/r/tasks/main.yml", "[{include_tasks: inner.yml, vars: {x: 1}}]")
	l.write("roles/r/tasks/inner.yml", "[{block: [{name: P, debug: , vars: {x: 1}}], vars: {x: 1}}]")
	site := l.play(`
vars: {x: 1}
vars_files: [made.yml]
roles: [{role: r, x: 1}]
pre_tasks: [` + unknown + "{" + setX + ", " + maybe + "}, include_vars: 'os-{{ out.rc }}.yml']")
	var all []string
	l.analyze(site, nil, func(stop interp.Stop) {
		for _, d := range stop.View.Definitions("x") {
			level := d.Level
			for _, doubt := range d.Doubts {
				level += " if " + doubt.Text
			}
			all = append(all, level)
		}
	})
	l.expect(strings.Join(all, ", "), "include parameters, role parameters, set_fact if out.rc == 0, include_vars if the file is os-two.yml, "+
		"include_vars if the file is os-one.yml, task vars, block vars, role vars, vars_files, play vars, group vars, role defaults")
}

func TestAnalysisListsWhatItCannotFollow(t *testing.T) {
	l := newLab(t, "h")
	site := l.play("\nvars_files: [none.yml]\ntasks: [" + unknown + "include_role: {name: '{{ out.stdout }}'}, include_vars: none.yml]")
	l.contains(l.analyze(site, nil, nil).Gaps, "vars_files is left out", "include_role is left out: it depends on the result", "include_vars is left out")
}

func TestAnalysisKnowsTheSecretOptionsOfARole(t *testing.T) {
	l := newLab(t, "h")
	analysis := l.analyze(l.tasks("validate_argument_spec: {argument_spec: {word: {no_log: true}, port: {}}}"), nil, nil)
	l.expect(fmt.Sprint(analysis.IsSecretName("word"), analysis.IsSecretName("port")), "true false")
}

func TestAnalysisUsesOnlyTheFactsThatARunWouldFindToo(t *testing.T) {
	forEach(t, "g h", map[string]example{
		"at the start":   {"[{hosts: all, tasks: [" + p + "]}]", "Linux web ?"},
		"after a change": {"- hosts: all\n  tasks: [command: make, setup: , " + p + "]", "Linux ? ?"},
		"gathered again": {"[{hosts: all, tasks: [setup: , " + p + "]}]", "Linux ? ?"},
		"delegated":      {"- hosts: all\n  tasks: [{setup: , delegate_to: g}, " + p + "]", "? ? ?"},
		"in doubt":       {"- hosts: all\n  tasks: [" + unknown + "{setup: , " + maybe + "}, " + p + "]", "? ? ?"},
		"unknown login":  {"- hosts: all\n  tasks: [" + unknown + "{setup: , remote_user: '{{ out.stdout }}'}, " + p + "]", "? ? ?"},
		"never gathered": {"- hosts: all\n  tasks: [" + p + "]", "- - -"},
	}, func(l *lab, plays string) (text string) {
		gather := func(value.Node) (*jinja.Dict, error) {
			return jinja.DictOf("ansible_system", "Linux", "ansible_hostname", "web", "ansible_uptime_seconds", int64(1)), nil
		}
		l.analyze(l.plays(plays), gather, func(stop interp.Stop) {
			text = valueAt(stop, "ansible_system") + " " + valueAt(stop, "ansible_hostname") + " " + valueAt(stop, "ansible_uptime_seconds")
		})
		return text
	})
}

func TestAnalysisGathersFactsOnceWithTheLoginOfTheTask(t *testing.T) {
	l := newLab(t, "g", "h")
	var plays []any
	gather := func(play value.Node) (*jinja.Dict, error) {
		plays = append(plays, play.Plain("", false))
		return &jinja.Dict{}, nil
	}
	l.analyze(l.play(`
vars: {ansible_user: ops, other: 1}
tasks: [set_fact: {ansible_port: 2222}, {setup: {gather_subset: min}, become: true}, setup: ]`), gather, nil)
	l.expect(fmt.Sprint(plays),
		"[map[become:true gather_facts:false hosts:h tasks:[map[ansible.builtin.setup:map[gather_subset:min]]] vars:map[ansible_port:2222 ansible_user:ops]]]")
}

func TestAnalysisListsAHostThatMayBeAdded(t *testing.T) {
	l := newLab(t, "h")
	l.contains(l.analyze(l.tasks(unknown+"{add_host: {name: new}, "+maybe+"}"), nil, nil).Gaps, "add_host is left out")
}

func TestAnalysisDoubtsARoleThatMayHaveRun(t *testing.T) {
	l := newLab(t, "h")
	l.write("roles/sets/tasks/main.yml", "["+setX+"]")
	const once = "include_role: {name: sets, allow_duplicates: false}"
	l.expect(xAfter(l, unknown+"{"+once+", "+maybe+"}, set_fact: {x: between}, "+once), "?")
}

func TestAnalysisCannotTellWhichFreeHostsAreLeft(t *testing.T) {
	forEach(t, "g h", map[string]example{"linear": {"linear", "2"}, "free": {"free", "?"}}, func(l *lab, strategy string) string {
		return xInPlay(l, "strategy: "+strategy+", vars: {x: '{{ ansible_play_hosts | length }}'}, tasks: ["+p+"]")
	})
}
