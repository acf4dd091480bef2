package playbook_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestGoRoleWithOldContentFromOutsideItsBuild(t *testing.T) {
	const embedded = "1.4.0"
	const role = "\nroles: [app]"
	bump := func(s shipper) { s.Do(s.run("echo 1.5.0 >built")) }
	for name, c := range map[string]struct {
		play  string
		work  func(shipper)
		warns bool
	}{
		"a typed step":   {role, func(s shipper) { bump(s); s.Do(s.ship(embedded)) }, true},
		"a task in YAML": {role, func(s shipper) { bump(s); playbook.Task(s.Host, s.shell("echo "+embedded+" >a/app")) }, true},

		"before the change": {role, func(s shipper) { s.Do(s.ship(embedded)); bump(s) }, false},
		"an unchanged file": {role, func(s shipper) { s.Do(s.run("cp built copy"), s.ship(embedded)) }, false},
		"a copy":            {role, func(s shipper) { s.Do(s.run("cp built copy")); bump(s); s.Do(s.ship(embedded)) }, false},
		"a restore":         {role, func(s shipper) { bump(s); s.Do(s.write("built", embedded)); s.Do(s.ship(embedded)) }, false},
		"a fact also has it": {
			"\npre_tasks: [set_fact: {previous: \"{{ lookup('file', 'built') }}\"}]" + role,
			func(s shipper) { bump(s); s.Do(s.ship(embedded)) }, false,
		},
		"the output of a task": {role, func(s shipper) {
			bump(s)
			s.After(s.Task(command.Read{Name: "installed", Script: "printf %s.0 1.4"}), func(h *recipes.Host, r recipes.Result) error {
				h.Do(s.ship(r.Stdout))
				return nil
			})
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("built", embedded)
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
				c.work(shipper{Host: h, dir: l.dir})
				return nil
			})
			l.apply(l.play(c.play))
			l.expect(l.read("a/app"), embedded)
			warnings := fmt.Sprint(l.warnings())
			if strings.Contains(warnings, "has the old content of") != c.warns {
				t.Errorf("the warnings are %s", warnings)
			}
		})
	}
}

func TestGoRoleWithAnEmbeddedTree(t *testing.T) {
	const page = "<h1>Welcome to the shop of last year</h1>"
	embedded := recipes.Must(file.Entries(fstest.MapFS{"index.html": {Data: []byte(page)}}))
	for script, warns := range map[sh.Script]bool{
		"for page in d*/*.html; do echo new >$page; done": true,
		"echo new >other": false,
	} {
		t.Run(string(script), func(t *testing.T) {
			l := newLab(t, "a")
			l.write("dist/index.html", page)
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
				h.Do(command.Run{Name: "bundle", Script: script, Directory: l.dir})
				h.Do(file.Tree{Path: l.dir + "/a/site", Entries: embedded})
				return nil
			})
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("a/site/index.html"), page)
			warnings := fmt.Sprint(l.warnings())
			if strings.Contains(warnings, "has the old content of") != warns {
				t.Errorf("the warnings are %s", warnings)
			}
		})
	}
}
