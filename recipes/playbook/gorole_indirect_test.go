package playbook_test

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

// refusesOldFile expects a play to fail before it ships anything, and to ship the new file in its next run.
func (l *lab) refusesOldFile(play string) {
	l.Helper()
	_, err := l.client().Apply(l.Context(), l.play(play))
	if !strings.Contains(fmt.Sprint(err), "out of date") || l.read("a/app") != "" {
		l.Fatalf("the host has %q, and the error is %v", l.read("a/app"), err)
	}
	l.apply(l.play(play))
	l.expect(l.read("a/app"), "new")
}

// ships expects a play to succeed, with or without a warning about a local file.
func (l *lab) ships(play, want string, warns bool) {
	l.Helper()
	l.apply(l.play(play))
	l.expect(l.read("a/app"), want)
	if got := fmt.Sprint(l.warnings()); strings.Contains(got, "local file") != warns {
		l.Errorf("the warnings are %q", got)
	}
}

// withVisibleRead is like withShipper. The trace of a test's source does not see the reads in other test files.
func withVisibleRead(l *lab, work func(shipper)) *lab {
	path := l.write("built", "old")
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		s := shipper{Host: h, dir: l.dir}
		s.text = strings.TrimSpace(string(recipes.Must(os.ReadFile(path))))
		work(s)
		return nil
	})
	return l
}

func withAppName(expression string) string {
	return "\nroles: [{role: app, app_name: \"{{ " + expression + " }}\"}]"
}

func TestGoRoleWhoseFilterReadsOnDemand(t *testing.T) {
	const filters = `from jinja2 import pass_context
def logged(value):
    with open(%q, 'a') as log:
        log.write('x')
    return value
class FilterModule:
    def filters(self):
        return {'pick': lambda hosts, name: logged(hosts['a'][name]), 'named': pass_context(lambda c, name: logged(c[name]))}
`
	for _, call := range []string{"hostvars | pick('%s')", "'%s' | named"} {
		for _, name := range []string{"built", "steady"} {
			expression := fmt.Sprintf(call, name)
			t.Run(expression, func(t *testing.T) {
				l := newShipperLab(t, func(s shipper) { s.Do(s.build(), s.ship(s.state.Name)) }, "a")
				needAnsible(l)
				l.write("filter_plugins/own.py", fmt.Sprintf(filters, l.dir+"/calls"))
				l.write("host_vars/a.yml", `{built: "{{ lookup('file', 'built') }}", steady: "{{ lookup('pipe', 'echo piped') }}"}`)
				l.load()
				if name == "built" {
					l.refusesOldFile(withAppName(expression))
					l.expect(l.read("calls"), "xxx")
					return
				}
				l.ships(withAppName(expression), "piped", false)
				l.expect(l.read("calls"), "x")
			})
		}
	}
}

func TestGoRoleWhoseTaskComputesAName(t *testing.T) {
	const pipe = "{{ lookup('pipe', 'true') }}"
	for name, text := range map[string]string{
		"lookup":              "{{ lookup('vars', 'app_' ~ part) }}",
		"vars":                "{{ vars['app_' ~ part] }}",
		"hostvars":            "{{ hostvars[inventory_hostname]['app_' ~ part] | default('one') }}",
		"template":            "{{ lookup('template', part ~ '.j2') }}",
		"vars in a loop":      "{% for p in [part] %}{{ vars['app_' ~ p] }}{% endfor %}",
		"template in a loop":  "{% for p in [part] %}{{ lookup('template', p ~ '.j2') }}{% endfor %}",
		"lookup after a pipe": pipe + "{{ lookup('vars', 'app_' ~ part) }}",
	} {
		for module, source := range map[string]string{"copy": fmt.Sprintf("content: %q", text), "template": "src: outer.j2"} {
			t.Run(name+" in "+module, func(t *testing.T) {
				l := newShipperLab(t, func(s shipper) {
					s.state.Conf = s.text
					s.Do(s.build())
					playbook.Task(s.Host, module+": {"+source+", dest: "+s.dir+"/a/app}", s.state)
				}, "a")
				l.write("roles/app/templates/outer.j2", text)
				l.write("roles/app/templates/conf.j2", "{{ app_conf }}")
				l.write("roles/app/templates/name.j2", "{{ app_name }}")
				l.refusesOldFile("\nvars: {part: conf}\nroles: [app]")
				l.write("built", "old")
				l.ships("\nvars: {part: name}\nroles: [app]", "one", false)
			})
		}
	}
}

func TestGoRoleWhoseCommandPrintsACounter(t *testing.T) {
	newShipperLab(t, func(s shipper) {
		playbook.Task(s.Host, s.shell("echo "+s.state.Name+" >count"))
		s.Do(s.ship(s.state.Name))
	}, "a").ships(withAppName("lookup('pipe', 'cat count') | int + 1"), "2", true)
}

func TestGoRoleWhoseBranchHasEffects(t *testing.T) {
	const play = "\nroles: [app]"
	// After a script, further calls look for typed tasks that differ.
	for kind, maxCalls := range map[string]int64{"built before": 2, "built inside": 3, "added once": 6, "typed change": 2} {
		t.Run(kind, func(t *testing.T) {
			var calls atomic.Int64
			l := withVisibleRead(newLab(t, "a"), func(s shipper) {
				switch kind {
				case "built before", "added once":
					s.Do(s.build())
				case "typed change":
					s.Do(s.write("built", "new"))
				}
				s.After(s.Task(s.run("echo real")), func(h *recipes.Host, r recipes.Result) error {
					if r.Stdout == "" {
						return nil
					}
					n := calls.Add(1)
					if kind == "built inside" {
						h.Do(s.build())
					}
					if kind != "added once" || n == 1 {
						playbook.Task(h, s.shell("echo "+s.text+" >a/app"))
					}
					return nil
				})
			})
			l.fails("out of date", l.play(play))
			l.expect(l.read("a/app"), "")
			if n := calls.Swap(0); n > maxCalls {
				t.Errorf("the function has had %d calls", n)
			}
			if kind == "added once" { // no run can compare it
				return
			}
			l.apply(l.play(play))
			l.expect(l.read("a/app"), "new")
		})
	}
}

func TestGoRoleWhoseBranchHasEffectsAndHidesItsFile(t *testing.T) {
	var calls atomic.Int64
	l := newLab(t, "a")
	script := "shell: echo new >" + l.write("built", "old")
	l.goRole("roles/app", func(h *recipes.Host, bound *appState) error {
		h.After(playbook.Task(h, script), func(h *recipes.Host, _ recipes.Result) error {
			calls.Add(1)
			playbook.Task(h, "shell: echo "+bound.Name+" >{{ dir }}/app")
			return nil
		})
		return nil
	})
	l.ships(withAppName("lookup('file', 'count', errors='ignore') or 'none'"), "none", false)
	l.write("built", "old")
	l.fails("out of date", l.play(withAppName("lookup('file', 'built')")))
}

func TestGoRoleWhoseBranchHasEffectsAndATemplate(t *testing.T) {
	var calls atomic.Int64
	l := newShipperLab(t, func(s shipper) {
		s.state.Conf = s.text
		s.After(s.Task(s.run("echo new | tee built")), func(h *recipes.Host, r recipes.Result) error {
			if r.Stdout != "" {
				calls.Add(1)
			}
			playbook.Task(h, "template: {src: conf.j2, dest: "+s.dir+"/a/app}", s.state)
			h.Do(s.write("a/other", "constant"))
			return nil
		})
	}, "a")
	l.write("roles/app/templates/conf.j2", "{{ app_conf }}")
	l.refusesOldFile("\nroles: [app]")
	if n := calls.Load(); n > 6 {
		t.Errorf("the function has had %d calls", n)
	}
}

func TestGoRoleWhoseBranchHasEffectsAndATime(t *testing.T) {
	var calls atomic.Int64
	l := newShipperLab(t, func(s shipper) {
		release := time.Now().Format("20060102150405")
		s.After(s.Task(s.run("sleep 1; echo real")), func(h *recipes.Host, r recipes.Result) error {
			if r.Stdout != "" {
				calls.Add(1)
				h.Do(s.ship(release))
			}
			return nil
		})
	}, "a")
	l.apply(l.play("\nroles: [app]"))
	if n := calls.Load(); n > 6 {
		t.Errorf("the function has had %d calls", n)
	}
}

// A new build has another value here, although no file has changed.
func TestGoRoleWhoseBranchSetsAValueOnce(t *testing.T) {
	var once sync.Once
	newShipperLab(t, func(s shipper) {
		mode := "follower"
		s.After(s.Task(s.run("echo real")), func(h *recipes.Host, r recipes.Result) error {
			if r.Stdout != "" {
				once.Do(func() { mode = "leader" })
				playbook.Task(h, s.shell("echo "+mode+" >a/app"))
			}
			return nil
		})
	}, "a").ships("\nroles: [app]", "leader", false)
}

func TestGoRoleThatChangesThisMachineOverSSH(t *testing.T) {
	for name, work := range map[string]func(shipper){
		"typed build": func(s shipper) {
			s.Do(s.build())
			playbook.Task(s.Host, s.shell("echo "+s.text+" >a/app"))
		},
		"commands": func(s shipper) {
			playbook.Task(s.Host, s.shell("touch first"))
			playbook.Task(s.Host, s.shell("echo new >built"))
			playbook.Task(s.Host, s.shell("echo "+s.text+" >a/app"))
		},
		"module": func(s shipper) {
			playbook.Task(s.Host, s.shell("echo new >built"))
			playbook.Task(s.Host, "copy: {content: "+s.text+", dest: "+s.dir+"/a/app}")
		},
		"handler": func(s shipper) {
			s.Task(s.build()).Notify(playbook.Handler(s.Host, "{name: ship, shell: echo "+s.text+" >"+s.dir+"/a/app}"))
		},
		"branch": func(s shipper) {
			ship := s.shell("echo " + s.text + " >a/app")
			s.After(playbook.Task(s.Host, s.shell("echo new >built")), func(h *recipes.Host, _ recipes.Result) error {
				playbook.Task(h, ship)
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			withShipper(newSeriesLab(t, "a"), work).refusesOldFile("\ntasks: [command: 'true', command: 'true', import_role: {name: app}]")
		})
	}
}

func TestGoRoleThatShipsBeforeItsChangeOverSSH(t *testing.T) {
	withShipper(newSeriesLab(t, "a"), func(s shipper) {
		playbook.Task(s.Host, s.shell("touch first"))
		playbook.Task(s.Host, s.shell("touch second"))
		playbook.Task(s.Host, s.shell("echo "+s.text+" >a/app"))
		playbook.Task(s.Host, s.shell("echo new >built"))
	}).ships("\nroles: [app]", "old", false)
}

func TestGoRoleThatCountsOverSSH(t *testing.T) {
	for earlier := range 4 {
		t.Run(fmt.Sprint(earlier), func(t *testing.T) {
			l := withShipper(newAliasLab(t), func(s shipper) {
				for range earlier {
					playbook.Task(s.Host, s.shell("touch started"))
				}
				playbook.Task(s.Host, s.shell(fmt.Sprintf("echo %d >count", s.count+1)))
				playbook.Task(s.Host, "meta: reset_connection")
				playbook.Task(s.Host, s.shell(fmt.Sprintf("echo %d >a/app", 10*(s.count+1))))
			})
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("a/app"), "20")
		})
	}
}

func TestGoRoleThatCountsOnTwoHostsOverSSH(t *testing.T) {
	l := withShipper(newSeriesLab(t, "a", "b"), func(s shipper) {
		playbook.Task(s.Host, s.shell("touch first"))
		playbook.Task(s.Host, s.shell("touch second"))
		playbook.Task(s.Host, s.shell(fmt.Sprintf("echo %d >%[2]s/next; mv %[2]s/next count", s.count+1, s.Name)))
		playbook.Task(s.Host, s.shell(fmt.Sprintf("echo %d >%s/app", s.count+1, s.Name)))
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/app")+l.read("b/app"), "22")
}

// newAliasLab has a host whose address does not show that it is this machine. Its dialer starts a local shell.
func newAliasLab(t *testing.T) *lab {
	l := newSeriesLab(t, "a")
	l.write("hosts", strings.ReplaceAll(l.text("hosts"), "127.0.0.1", "a.localhost"))
	l.load()
	return l
}

func TestGoRoleWhoseTaskFollowsAChainOverSSH(t *testing.T) {
	withShipper(newAliasLab(t), func(s shipper) {
		s.Do(s.build())
		playbook.Task(s.Host, s.shell("echo "+s.text+" >a/app"))
	}).refusesOldFile("\nroles: [app]")
}

func TestGoRoleThatChangesThisMachineUnderAnotherName(t *testing.T) {
	withShipper(newAliasLab(t), func(s shipper) {
		for _, script := range []string{"touch first", "touch second", "echo NEW | tr A-Z a-z >built", "echo " + s.text + " >a/app"} {
			playbook.Task(s.Host, s.shell(script))
		}
	}).refusesOldFile("\nroles: [app]")
}

func TestGoRoleWhoseTasksHaveNoNames(t *testing.T) {
	const play, build = "\nroles: [app]", "echo NEW | tr A-Z a-z >built"
	t.Run("ship after the build", func(t *testing.T) {
		newShipperLab(t, func(s shipper) {
			playbook.Task(s.Host, s.shell(build))
			playbook.Task(s.Host, s.shell("echo "+s.text+" >a/app"))
		}, "a").refusesOldFile(play)
	})
	t.Run("ship before it", func(t *testing.T) {
		newShipperLab(t, func(s shipper) {
			for _, script := range []string{"echo " + s.text + " >a/app", build, "touch done"} {
				playbook.Task(s.Host, s.shell(script))
			}
		}, "a").ships(play, "old", false)
	})
}

func TestGoRoleWhoseBranchHasEffectsAndNoStepNamesItsFile(t *testing.T) {
	var calls atomic.Int64
	newShipperLab(t, func(s shipper) {
		s.After(s.Task(s.run("echo new | tee bui*")), func(h *recipes.Host, _ recipes.Result) error {
			calls.Add(1)
			playbook.Task(h, s.shell("echo "+s.text+" >a/app"))
			return nil
		})
	}, "a").refusesOldFile("\nroles: [app]")
}

func TestGoRoleWhoseBranchHasEffectsAndIsRight(t *testing.T) {
	for kind, want := range map[string]string{"count": "old", "result": "old"} {
		t.Run(kind, func(t *testing.T) {
			var calls atomic.Int64
			l := withVisibleRead(newLab(t, "a"), func(s shipper) {
				s.After(s.Task(s.run("cat built")), func(h *recipes.Host, r recipes.Result) error {
					if r.Stdout == "" {
						return nil
					}
					calls.Add(1)
					texts := map[string]any{"count": s.text, "result": r.Stdout}
					if kind == "count" {
						h.Do(s.write("built", s.text+"er"))
					} else {
						h.Do(s.build())
					}
					playbook.Task(h, s.shell(fmt.Sprint("echo ", texts[kind], " >a/app")))
					return nil
				})
			})
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("a/app"), want)
		})
	}
}

func TestGoRoleRepeatsABranchOnceForAnUnchangedPart(t *testing.T) {
	l := newSerialLab(t, "a")
	t.Setenv("MANIFEST", l.write("manifest", "shop 1.2.3"))
	var calls atomic.Int64
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		s := shipper{Host: h, dir: l.dir}
		name := strings.Fields(string(recipes.Must(os.ReadFile(os.Getenv("MANIFEST")))))[0]
		h.After(h.Task(s.write("manifest", "shop 1.2.4")), func(h *recipes.Host, r recipes.Result) error {
			if r.Changed { // a lookahead calls it too
				calls.Add(1)
			}
			h.Do(s.ship(name))
			return nil
		})
		return nil
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(fmt.Sprint(calls.Load()), "2")
}
