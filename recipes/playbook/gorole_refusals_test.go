package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// These tests show where the refusals after a local change end.

func (s shipper) delegate(script sh.Script) {
	s.Task(s.run(script)).On(inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}})
}

func delegateAndShipName(s shipper) {
	s.delegate("echo new >built")
	s.Do(s.ship(s.state.Name))
}

func TestGoRoleWithAnUnknownProgram(t *testing.T) {
	const build = "shell: echo new >DIR/built, delegate_to: localhost"
	for task, fails := range map[string]bool{
		build:                           true,
		build + ", run_once: true":      true,
		build + ", changed_when: false": true,
		build + ", when: inventory_hostname == 'a'":                        true,
		build + ", when: false":                                            false,
		build + ", args: {creates: /}":                                     false,
		"shell: echo new >DIR/built":                                       false,
		"shell: cat DIR/built, delegate_to: localhost":                     false,
		"copy: {content: new, dest: 'DIR/report'}, delegate_to: localhost": false,
	} {
		t.Run(strings.NewReplacer(",", "", "{", "").Replace(task), func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				playbook.Task(s.Host, "{"+strings.ReplaceAll(task, "DIR", s.dir)+"}")
				s.Do(s.ship(s.state.Name), s.write(s.Name+"/done", "yes"))
			}, "a", "b")
			l.write("token.sh", "echo token | xargs echo")
			play := withAppName(piped("sh token.sh"))
			if fails {
				l.fails("set_fact", l.play(play))
				l.expect(l.read("a/app")+l.read("b/app"), "")
			} else {
				l.ships(play, "token", true)
			}
		})
	}
	t.Run("whose build comes last", func(t *testing.T) {
		newShipperLab(t, func(s shipper) {
			s.Do(s.ship(s.state.Name))
			s.delegate("echo new >built")
		}, "a", "b").ships(withAppName(piped("echo token | xargs echo")), "token", true)
	})
}

func TestGoRoleRemovesWhatItsCommandHasRead(t *testing.T) {
	for _, command := range []string{"ls dist/*.tgz", "git -C dist ls-files -o", "cd dist && ls"} {
		t.Run(command, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				s.Do(s.ship(s.state.Name))
				s.delegate("rm -rf dist")
				s.Do(s.write(s.Name+"/clean", "yes"), s.write(s.Name+"/done", "yes"))
			}, "a", "b")
			l.apply(l.play("\npre_tasks: [{run_once: true, shell: cd " + l.dir + "; git init -q dist; touch dist/app.tgz}]" + withAppName(piped(command))))
		})
	}
}

func TestGoRoleWhoseCommandHasVaryingArguments(t *testing.T) {
	for _, argument := range []string{"999999999 | random", "now()"} {
		t.Run(argument, func(t *testing.T) {
			l := newShipperLab(t, buildAndShipName, "a")
			l.apply(l.play(withAppName(piped("expr same #' ~ " + argument + " ~ '"))))
			l.write("built", "old")
			l.fails("out of date", l.play(withAppName(piped("expr ' ~ lookup('file', 'built') ~ ' #' ~ "+argument+" ~ '"))))
		})
	}
}

func TestGoRoleWhoseScriptSetsOptions(t *testing.T) {
	l := newShipperLab(t, delegateAndShipName, "a")
	l.write("lines.sh", "set -eu\ngrep -c . built")
	l.ships(withAppName(piped("sh lines.sh")), "1", false)
}

func TestGoRoleChoosesALoop(t *testing.T) {
	for name, work := range map[string]func(shipper){
		"fixed list": func(s shipper) {
			s.Do(s.build())
			if s.text == "new" {
				for _, name := range []string{"web", "worker"} {
					s.Do(s.run(sh.Cmd("echo", name)))
				}
			}
		},
		"other branch": func(s shipper) {
			if s.text == "old" {
				s.Do(s.build())
			} else {
				for range s.count {
					s.Do(s.run("echo upgraded"))
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, work, "a")
			l.apply(l.play("\nroles: [app]"))
		})
	}
}

func TestGoRoleWhoseRandomValueComesFromAFile(t *testing.T) {
	l := newShipperLab(t, buildAndShipName, "a")
	l.refusesOldFile(withAppName("[lookup('file', 'built')] | shuffle | random"))
}
