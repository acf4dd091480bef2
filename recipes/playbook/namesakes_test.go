package playbook_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// migration fails while its release is locked.
func migration(dir, release string) command.Run {
	script := sh.Lines(sh.Cmd("test", "!", "-e", "locked"+release), sh.Cmd("echo", release)+" >>log")
	return command.Run{Name: "migrate", Script: script, Directory: dir}
}

func TestPendingWorkIsNotTakenByAnotherRelease(t *testing.T) {
	for name, site := range map[string]func(l *lab, release string) recipes.Recipe{
		"Go role": func(l *lab, release string) recipes.Recipe {
			return l.play("\nroles: [{role: app, app_port: " + release + "}]")
		},
		"Go role with a condition": func(l *lab, release string) recipes.Recipe {
			return l.play("\nvars: {wanted: true}\nroles: [{role: app, when: wanted, app_port: " + release + "}]")
		},
		"cause in YAML": func(l *lab, release string) recipes.Recipe {
			return recipe(func(p *recipes.Play) error {
				return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
					upload := playbook.Task(h, fmt.Sprintf("{name: upload %s, copy: {content: x, dest: %s/a/%[1]s}}", release, l.dir))
					h.Task(migration(l.dir+"/a", release)).IfChanged(upload)
					return nil
				}))
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				release := fmt.Sprint(s.Port)
				upload := h.Task(file.Content{Path: s.Dir + "/" + release, Body: "x"})
				h.Task(migration(s.Dir, release)).IfChanged(upload)
				return nil
			})
			l.apply(site(l, "1"))
			l.write("a/locked2", "")
			l.fails("migrate", site(l, "2"))
			warnings := l.apply(site(l, "1")).Warnings
			if !strings.Contains(fmt.Sprint(warnings), "stays pending") {
				t.Errorf("the warnings are %q", warnings)
			}
			l.apply(site(l, "3"))
			l.expect(l.read("a/log"), "1 3")
			l.must(os.Remove(l.dir + "/a/locked2"))
			l.apply(site(l, "2"))
			l.expect(fmt.Sprint(l.apply(site(l, "2")).Warnings), "[]")
			l.expect(l.read("a/log"), "1 3 2")
		})
	}
}

func migrationScript(dir, release string) sh.Script {
	return sh.Cmd("cd", dir) + " && " + migration(dir, release).Script
}

func TestPendingHandlerOutlastsANamesake(t *testing.T) {
	inRecipe := func(add func(h *recipes.Host, dir, release string)) func(*lab, string) recipes.Recipe {
		return func(l *lab, release string) recipes.Recipe {
			return recipe(func(p *recipes.Play) error {
				return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
					add(h, l.dir+"/a", release)
					return nil
				}))
			})
		}
	}
	const upload = "{name: upload %s, copy: {content: x, dest: %s/%[1]s}, notify: migrate}"
	for name, site := range map[string]func(l *lab, release string) recipes.Recipe{
		"cause in YAML": inRecipe(func(h *recipes.Host, dir, release string) {
			h.Handler("migrate", command.Action{Script: migrationScript(dir, release)})
			playbook.Task(h, fmt.Sprintf(upload, release, dir))
		}),
		"handler in YAML": inRecipe(func(h *recipes.Host, dir, release string) {
			migrate := playbook.Handler(h, fmt.Sprintf("{name: migrate, shell: %q}", migrationScript(dir, release)))
			h.DoThen(file.Content{Path: dir + "/" + release, Body: "x"}, migrate)
		}),
		"both in YAML": inRecipe(func(h *recipes.Host, dir, release string) {
			playbook.Handler(h, fmt.Sprintf("{name: migrate, shell: %q}", migrationScript(dir, release)))
			playbook.Task(h, fmt.Sprintf(upload, release, dir))
		}),
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("a/locked1", "")
			l.fails("migrate", site(l, "1"))
			for range 2 {
				warnings := l.apply(site(l, "2")).Warnings
				if !strings.Contains(fmt.Sprint(warnings), "stays pending") {
					t.Errorf("the warnings are %q", warnings)
				}
			}
			l.must(os.Remove(l.dir + "/a/locked1"))
			l.apply(site(l, "1"))
			l.expect(fmt.Sprint(l.apply(site(l, "1")).Warnings), "[]")
			l.expect(l.read("a/log"), "2 1")
		})
	}
}

// The failed handler may have left the service down, so the earlier release must run its own.
func TestNamesakeInAGoRoleRunsWithAWarning(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		release := fmt.Sprint(s.Port)
		migrate := h.Handler("migrate", command.Action{Script: migrationScript(s.Dir, release)})
		h.DoThen(file.Content{Path: s.Dir + "/" + release, Body: "x"}, migrate)
		return nil
	})
	site := func(release string) recipes.Recipe {
		return l.play("\nroles: [{role: app, app_port: " + release + "}]")
	}
	l.write("a/locked1", "")
	l.fails("migrate", site("1"))
	l.must(os.Rename(l.dir+"/a/locked1", l.dir+"/a/locked2"))
	l.expect(fmt.Sprint(l.apply(site("1")).Warnings), "[]")
	l.fails("migrate", site("2"))
	warnings := l.apply(site("1")).Warnings
	if !strings.Contains(fmt.Sprint(warnings), "pending with another action") {
		t.Errorf("the warnings are %q", warnings)
	}
	l.expect(l.read("a/log"), "1 1")
}
