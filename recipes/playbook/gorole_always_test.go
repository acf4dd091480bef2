package playbook_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks"
)

func (s shipper) always(first tasks.Task, then ...string) {
	s.Try(func(h *recipes.Host) error { h.Do(first); return nil }).Always(func(h *recipes.Host) error {
		for _, task := range then {
			playbook.Task(h, task)
		}
		return nil
	})
}

func TestGoRoleShipsAnOldFileInAlways(t *testing.T) {
	var calls atomic.Int64
	for name, work := range map[string]func(shipper){
		"script":       func(s shipper) { s.always(s.build(), s.shell("echo "+s.text+" >a/app")) },
		"module":       func(s shipper) { s.always(s.build(), "copy: {content: "+s.text+", dest: "+s.dir+"/a/app}") },
		"then cleanup": func(s shipper) { s.always(s.build(), s.shell("echo "+s.text+" >a/app"), s.shell("mv built sent")) },
		"no new build": func(s shipper) {
			s.always(s.run("echo new >built; rm count"), "copy: {content: "+s.text+", dest: "+s.dir+"/a/app}")
		},
		"typed": func(s shipper) {
			s.Try(func(h *recipes.Host) error { h.Do(s.write("built", "new")); return nil }).
				Always(func(h *recipes.Host) error { h.Do(s.ship(s.text)); return nil })
		},
		"branch with effects": func(s shipper) {
			s.After(s.Task(s.run("true")), func(h *recipes.Host, _ recipes.Result) error {
				calls.Add(1)
				shipper{Host: h}.always(s.build(), s.shell("echo "+s.text+" >a/app"))
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, work, "a")
			l.failsForOldFile("in Always", "\nroles: [app]")
			l.expect(l.read("a/app"), "old")
			if got := fmt.Sprint(l.warnings()); !strings.Contains(got, "gorole_always_test.go:") {
				t.Errorf("the warnings are %q", got)
			}
		})
	}
	t.Run("command", func(t *testing.T) {
		l := newShipperLab(t, func(s shipper) { s.always(s.build(), s.shell("echo "+s.state.Name+" >a/app")) }, "a")
		l.failsForOldFile("in Always", withAppName(piped("uniq built | md5sum")))
	})
}

func TestGoRoleRightlyHasAnOldFileInAlways(t *testing.T) {
	for name, c := range map[string]struct {
		want string
		work func(shipper)
	}{
		"restore": {"old", func(s shipper) { s.always(s.build(), s.shell("echo "+s.text+" >built")) }},
		"delegated restore": {"old", func(s shipper) {
			s.always(s.build(), "{copy: {content: "+s.text+", dest: "+s.dir+"/built}, delegate_to: localhost}")
		}},
		"ship and restore": {"old", func(s shipper) {
			s.always(s.build(), s.shell("echo "+s.text+" >a/app"), s.shell("echo "+s.text+" >built"))
		}},
		"restore and change": {"next", func(s shipper) {
			s.always(s.build(), s.shell("echo "+s.text+" >built"))
			s.Do(s.run("echo next >built"))
		}},
		"restore and clean up": {"old", func(s shipper) { s.always(s.build(), s.shell("echo "+s.text+" >built"), s.shell("rm -f count")) }},
		"cleanup":              {"new", func(s shipper) { s.always(s.build(), s.shell("rm -f a/"+s.text)) }},
		"late read":            {"new", func(s shipper) { s.always(s.build(), "copy: {src: "+s.dir+"/built, dest: "+s.dir+"/a/app}") }},
		"within a rescue": {"new", func(s shipper) {
			s.Try(func(h *recipes.Host) error { h.Do(s.build(), s.run("false")); return nil }).Rescue(func(h *recipes.Host) error {
				shipper{Host: h}.always(s.run("true"), s.shell("echo "+s.text+" >a/app"))
				return nil
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, c.work, "a", "b")
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("built"), c.want)
		})
	}
}
