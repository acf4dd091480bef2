package playbook_test

import (
	"crypto/md5"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The steps in these tests depend on a file, but contain none of its text.

func fingerprint(text string) string { return fmt.Sprintf("%x", md5.Sum([]byte(text))) }

func TestGoRoleDerivesAValueWithoutANewBuild(t *testing.T) {
	t.Run("lookup", func(t *testing.T) {
		l := newShipperLab(t, func(s shipper) { s.Do(s.build(), s.ship(fingerprint(s.text))) }, "a")
		l.fails("out of date", l.play(withAppName(piped("touch asked")+" if lookup('file', 'built') == 'new' else 'none'")))
	})
	t.Run("removed file", func(t *testing.T) {
		l := newLab(t, "a")
		path := l.write("built", "old")
		l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
			s := shipper{Host: h, dir: l.dir}
			h.Do(s.run("echo new >built; mv built sent"))
			h.Do(s.run(sh.Cmd("touch", fingerprint(string(recipes.Must(os.ReadFile(path)))))))
			return nil
		})
		l.fails("out of date", l.play("\nroles: [app]"))
	})
	t.Run("fact", func(t *testing.T) {
		l := newShipperLab(t, func(s shipper) {
			s.ask("test old = " + s.text)
			s.Do(s.build(), s.ship(fingerprint(s.text)))
		}, "a")
		l.fails("out of date", l.play("\nroles: [app]"))
	})
}

func TestGoRoleDerivesAValueFromARemovedFile(t *testing.T) {
	for _, use := range []string{"before", "task in YAML", "handler in YAML", "typed handler"} {
		t.Run(use, func(t *testing.T) {
			l := newLab(t, "a")
			dir, path := l.dir, l.write("built", "old")
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
				script := "touch " + dir + "/" + fingerprint(string(recipes.Must(os.ReadFile(path))))
				if use == "before" {
					playbook.Task(h, "command: "+script)
				}
				build := h.Task(command.Run{Name: "build", Script: "echo new >built; mv built sent", Directory: dir})
				build.Notify(playbook.Handler(h, "{name: announce, command: uname}"))
				playbook.Task(h, "command: uname")
				switch use {
				case "task in YAML":
					playbook.Task(h, "command: "+script)
				case "handler in YAML":
					build.Notify(playbook.Handler(h, "name: mark\ncommand: "+script))
				case "typed handler":
					build.Notify(h.Handler("mark", command.Action{Script: sh.Script(script)}))
				}
				return nil
			})
			if use == "before" {
				l.apply(l.play("\nroles: [app]"))
			} else {
				l.fails("out of date", l.play("\nroles: [app]"))
			}
		})
	}
}

func TestGoRoleDerivesAValueFromACommand(t *testing.T) {
	for _, expression := range []string{
		piped("uniq built | md5sum"),
		piped("echo built | xargs cat"),
		piped("sh hidden.sh"),
		piped("sh hidden.sh") + " | replace('new', 'yes') | hash",
		piped("cat $(echo BUILT | tr A-Z a-z)"),
		piped("grep old built") + " | hash",
		piped("expr ' ~ lookup('file', 'built') ~ '") + " | hash",
	} {
		t.Run(expression, func(t *testing.T) {
			l := newShipperLab(t, delegateAndShipName, "a")
			l.write("hidden.sh", "echo BUILT | tr A-Z a-z | xargs cat")
			l.fails("out of date", l.play(withAppName(expression)))
			l.expect(l.read("a/app"), "")
			l.write("built", "old")
			l.apply(l.play("\npre_tasks: [set_fact: {kept: \"{{ " + expression + " }}\"}]" + withAppName("kept")))
		})
	}
	t.Run("beside a counter", func(t *testing.T) {
		l := newShipperLab(t, func(s shipper) {
			count, text, _ := strings.Cut(s.state.Name, " ")
			s.Do(s.write("count", count+"0"))
			s.Do(s.build())
			s.Do(s.ship(text))
		}, "a")
		l.refusesOldFile(withAppName(piped("cat count") + " ~ ' ' ~ " + piped("cat built")))
	})
	t.Run("before its last step", func(t *testing.T) {
		l := newShipperLab(t, func(s shipper) { s.Do(s.ship(s.state.Name)) }, "a")
		l.write("hidden.sh", "echo BUILT | tr A-Z a-z | xargs cat")
		l.ships(withAppName(piped("sh hidden.sh")), "old", true)
	})
}

func TestGoRoleDerivesAValueFromALookupInPython(t *testing.T) {
	l := newShipperLab(t, buildAndShipName, "a")
	needAnsible(l)
	l.write("lookup_plugins/own.py", "from ansible.plugins.lookup import LookupBase\nclass LookupModule(LookupBase):\n"+
		"    def run(self, terms, variables=None, **options):\n        return [open(terms[0]).read().upper()]\n")
	l.fails("out of date", l.play(withAppName("lookup('own', playbook_dir ~ '/built')")))
	l.write("built", "old")
	l.ships(withAppName("lookup('own', playbook_dir ~ '/count')"), "1", true)
}

func TestGoRoleDerivesAValueFromGit(t *testing.T) {
	const commit = "git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m next"
	for script, fails := range map[sh.Script]bool{"echo new >built": false, commit: true} {
		t.Run(fmt.Sprint(fails), func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) { s.Do(s.run(script), s.ship(s.state.Name)) }, "a")
			play := l.play("\npre_tasks: [" + shipper{dir: l.dir}.shell("git init -q; "+commit) + "]" + withAppName(piped("git rev-parse --short HEAD")))
			if fails {
				l.fails("out of date", play)
			} else {
				l.apply(play)
			}
		})
	}
}

func TestGoRoleDerivesAValueInABranchWithEffects(t *testing.T) {
	for _, kind := range []string{"script", "typed change", "added once", "after a backup", "with a number"} {
		t.Run(kind, func(t *testing.T) {
			var calls atomic.Int64
			l := newLab(t, "a")
			path := l.write("built", "old")
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
				s := shipper{Host: h, dir: l.dir}
				sum := fingerprint(string(recipes.Must(os.ReadFile(path))))
				h.After(h.Task(s.write("started", "yes")), func(h *recipes.Host, r recipes.Result) error {
					if !r.Changed {
						return nil
					}
					n := calls.Add(1)
					if kind == "after a backup" {
						h.Do(s.write("backup", sum))
					}
					if kind == "typed change" {
						h.Do(s.write("built", "new"))
					} else {
						h.Do(s.build())
					}
					if kind == "with a number" {
						playbook.Task(h, s.shell(fmt.Sprint("echo ", sum, n, " >a/app")))
					} else if kind != "added once" || n == 1 {
						playbook.Task(h, s.shell("echo "+sum+" >a/app"))
					}
					return nil
				})
				return nil
			})
			l.fails("out of date", l.play("\nroles: [app]"))
			l.expect(l.read("a/app"), "")
		})
	}
}

func TestGoRoleDerivesAValueInsideABranchWithEffects(t *testing.T) {
	for _, kind := range []string{"before its build", "after its build"} {
		t.Run(kind, func(t *testing.T) {
			var calls atomic.Int64
			l := newLab(t, "a")
			path := l.write("built", "old")
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
				s := shipper{Host: h, dir: l.dir}
				first, second := s.write("built", "new"), s.write("other", "yes")
				if kind == "before its build" {
					first, second = second, first
				}
				h.After(h.Task(first), func(h *recipes.Host, _ recipes.Result) error {
					calls.Add(1)
					h.Do(second)
					h.Do(s.write("id", rand.Text()))
					h.Do(s.ship(fingerprint(string(recipes.Must(os.ReadFile(path))))))
					return nil
				})
				return nil
			})
			if kind == "before its build" {
				l.fails("out of date", l.play("\nroles: [app]"))
			}
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("a/app"), fingerprint("new"))
		})
	}
}

func TestGoRoleDerivesAValueAfterACounter(t *testing.T) {
	l := withShipper(newAliasLab(t), func(s shipper) {
		playbook.Task(s.Host, s.shell(fmt.Sprintf("echo %d >count; echo new >built", s.count+1)))
		playbook.Task(s.Host, "copy: {content: x"+fingerprint(s.text)+", dest: "+s.dir+"/a/app}")
	})
	l.fails("out of date", l.play("\nroles: [app]"))
}

func shipFingerprint(s shipper, text string) { s.Do(s.ship(fingerprint(text))) }

func TestGoRoleDerivesItsFirstSteps(t *testing.T) {
	for name, work := range map[string]func(shipper){
		"script": func(s shipper) {
			s.Do(s.run("touch app.conf"))
			for _, path := range recipes.Must(filepath.Glob(s.dir + "/*.conf")) {
				s.Do(s.run(sh.Cmd("cp", path, "a/app")))
			}
		},
		"helper": func(s shipper) {
			s.Do(s.build())
			for line := range strings.Lines(s.text) {
				shipFingerprint(s, line)
			}
		},
		"condition": func(s shipper) {
			s.Do(s.build())
			for line := range strings.Lines(s.text) {
				playbook.Task(s.Host, "{command: echo "+fingerprint(line)+", when: true}")
			}
		},
		"chosen build": func(s shipper) {
			if s.text == "" {
				s.Do(s.build())
			}
			for line := range strings.Lines(s.text) {
				s.Do(s.ship(fingerprint(line)))
			}
		},
		"branch": func(s shipper) {
			s.After(s.Task(s.build()), func(h *recipes.Host, _ recipes.Result) error {
				for line := range strings.Lines(s.text) {
					playbook.Task(h, "command: echo "+fingerprint(line))
				}
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, work, "a")
			l.write("built", "")
			l.fails("has not run", l.play("\nroles: [app]"))
			l.apply(l.play("\nroles: [app]"))
		})
	}
	t.Run("from a command", func(t *testing.T) {
		l := newShipperLab(t, func(s shipper) {
			s.delegate("touch app.conf")
			for path := range strings.FieldsSeq(s.state.Name) {
				s.Do(s.ship(path))
			}
		}, "a")
		l.fails("may have left out steps", l.play(withAppName(piped("find . -name app.conf"))))
	})
}

func TestGoRoleDerivesAChoiceWithinALoop(t *testing.T) {
	newShipperLab(t, func(s shipper) {
		for range 1 {
			playbook.Task(s.Host, s.shell("echo new >built"))
			if s.text == "new" {
				playbook.Task(s.Host, s.shell("echo upgraded >a/app"))
				playbook.Call(s.Host, "command", "{cmd: 'true'}")
			}
		}
	}, "a").ships("\nroles: [app]", "", true)
}
