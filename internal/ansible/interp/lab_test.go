package interp_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

// These tests run playbooks without the engine and without a shell. The files fake_*_test.go stand in
// for those: a driver, the order in which hosts take turns, and hosts with a few modules and commands.
// Each other file states the rules of one subject.

// lab is a project, and hosts that each have the directory {{ dir }}.
type lab struct {
	*testing.T
	dir     string
	sources inventory.Sources
	inv     *inventory.Inventory
	pending map[string]records        // the handlers that each host has recorded
	origins map[string]program.Origin // of those records, by host and name

	// The settings of the next runs; each may be zero.
	filter   recipes.Filter
	limit    string
	roles    []program.CompiledRole
	modules  map[string]implementation // besides the fakeModules
	observer observe.Observer
	book     *planinput.Book
	claims   *prune.Book
	reversed bool // of the hosts at one task, the last is the fastest
	sleeps   bool // pauses take their time
	workers  *workers
	onStep   func(*program.Step, program.Lookahead, *program.Outcome) error // may alter how a step has turned out

	result // of the last run
}

func newLab(t *testing.T, hosts ...string) *lab {
	t.Parallel()
	return newSerialLab(t, hosts...)
}

// newSerialLab is for tests that change the environment.
func newSerialLab(t *testing.T, hosts ...string) *lab {
	l := &lab{T: t, dir: t.TempDir(), pending: map[string]records{}}
	l.sources.PlayDirs = []string{l.dir} // or a Go recipe has this package as its project
	text := ""
	for _, host := range hosts {
		l.write(host+"/log", "")
		text += host + " dir=" + filepath.Join(l.dir, host) + "\n"
	}
	l.write("hosts", text)
	l.load()
	return l
}

// load reads the inventory again.
func (l *lab) load() {
	l.Helper()
	inv, err := l.sources.Load(filepath.Join(l.dir, "hosts"))
	l.must(err)
	l.inv = inv
}

// extra sets the values of -e for the next runs.
func (l *lab) extra(all ...string) {
	l.sources.Extra = all
	l.load()
}

// useConfig gives the next runs an ansible.cfg.
func (l *lab) useConfig(text string) {
	l.Helper()
	config, err := inventory.Sources{}.ReadConfig(l.write("ansible.cfg", text), func(string) string { return "" })
	l.must(err)
	l.sources.Config = config
	l.load()
}

// setVariables gives all hosts variables in the inventory.
func (l *lab) setVariables(yaml string) {
	l.write("group_vars/all.yml", yaml)
	l.load()
}

func (l *lab) write(name, text string) string {
	l.Helper()
	path := filepath.Join(l.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		l.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		l.Fatal(err)
	}
	return path
}

// read returns the words of a file, or "" if it does not exist.
func (l *lab) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(l.dir, name))
	return strings.Join(strings.Fields(string(text)), " ")
}

// play returns a playbook of one play on all hosts, without facts.
func (l *lab) play(body string) playbook.Playbook {
	body = strings.ReplaceAll(body, "\n", "\n  ")
	return playbook.Playbook{Files: []string{l.write("site.yml", "- hosts: all\n  gather_facts: false"+body+"\n")}}
}

// plays returns a playbook whose plays gather no facts.
func (l *lab) plays(text string) playbook.Playbook {
	return playbook.Playbook{Files: []string{l.write("site.yml", strings.ReplaceAll(text, "- hosts:", "- gather_facts: false\n  hosts:"))}}
}

// tasks is like play for a list of tasks in flow style, without its brackets.
func (l *lab) tasks(list string) playbook.Playbook { return l.play("\ntasks: [" + list + "]") }

// echo returns the module of a task that adds a text to the host's file "log".
func echo(text string) string { return `shell: "echo ` + text + ` >>{{ dir }}/log"` }

func (l *lab) check(rs ...recipes.Recipe) result {
	l.Helper()
	result, err := l.try(checks, rs...)
	if err != nil {
		l.Fatalf("check: %v", err)
	}
	return result
}

func (l *lab) apply(rs ...recipes.Recipe) result {
	l.Helper()
	result, err := l.try(applies, rs...)
	if err != nil {
		l.Fatalf("apply: %v", err)
	}
	return result
}

// fails applies the recipes, and expects an error that holds a text.
func (l *lab) fails(text string, rs ...recipes.Recipe) {
	l.Helper()
	if _, err := l.try(applies, rs...); err == nil || !strings.Contains(err.Error(), text) {
		l.Fatalf("the error is %v, want one with %q", err, text)
	}
}

func (l *lab) must(errs ...error) {
	l.Helper()
	for _, err := range errs {
		if err != nil {
			l.Fatal(err)
		}
	}
}

func (l *lab) expect(got, want string) {
	l.Helper()
	if got != want {
		l.Errorf("\ngot  %s\nwant %s", got, want)
	}
}

// contains expects a text that has each of the parts.
func (l *lab) contains(got any, parts ...string) {
	l.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(got), part) {
			l.Errorf("%q is missing in: %v", part, got)
		}
	}
}

// example is a play, or a part of one, and what a test expects of it.
type example struct{ given, want string }

// forEach compares what run returns for each example, in a new lab with some hosts.
func forEach(t *testing.T, hosts string, examples map[string]example, run func(l *lab, given string) string) {
	t.Parallel()
	for name, e := range examples {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, strings.Fields(hosts)...)
			l.expect(run(l, e.given), e.want)
		})
	}
}

type recipe func(*recipes.Play) error

func (r recipe) Build(p *recipes.Play) error { return r(p) }

// flowOf returns the first play of a playbook, without running it.
func (l *lab) flowOf(site playbook.Playbook) *program.Flow {
	l.Helper()
	built, err := l.build(site)
	l.must(err)
	return segmentOf(built.Stages[0]).Late.Flow
}

// saidBy is a function for [forEach]. It applies a list of tasks, and returns the messages of host a.
func saidBy(l *lab, tasks string) string { return l.apply(l.tasks(tasks)).said("a") }

// resultsOf is like saidBy for the results. The run may fail.
func resultsOf(l *lab, tasks string) string {
	r, _ := l.try(applies, l.tasks(tasks))
	return r.results()
}

// failEach expects that each list of tasks fails with an error that has a text.
func (l *lab) failEach(errors map[string]string) {
	l.Helper()
	for tasks, want := range errors {
		if _, err := l.try(applies, l.tasks(tasks)); err == nil || !strings.Contains(err.Error(), want) {
			l.Errorf("%s: the error is %v, want one with %q", tasks, err, want)
		}
	}
}

// answering returns a function for Ask that gives the answers in turn, and logs the questions.
func answering(log *[]string, answers ...string) func(string, bool) (string, error) {
	return func(question string, private bool) (string, error) {
		if private {
			question += "*"
		}
		*log = append(*log, question)
		return answers[len(*log)-1], nil
	}
}
