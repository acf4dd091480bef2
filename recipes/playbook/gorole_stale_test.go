package playbook_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// shipper is one build of a role that reads the local files "built" and "count".
type shipper struct {
	*recipes.Host
	state *appState
	dir   string
	text  string
	count int
}

func newShipperLab(t *testing.T, work func(shipper), hosts ...string) *lab {
	return withShipper(newLab(t, hosts...), work)
}

func withShipper(l *lab, work func(shipper)) *lab {
	l.write("built", "old")
	l.write("count", "1")
	l.goRole("roles/app", func(h *recipes.Host, state *appState) (err error) {
		s := shipper{Host: h, state: state, dir: l.dir}
		s.text = s.read("built")
		s.count, err = strconv.Atoi(s.read("count"))
		if err == nil {
			work(s)
		}
		return err
	})
	return l
}

func (s shipper) read(name string) string {
	return strings.TrimSpace(string(recipes.Must(os.ReadFile(s.dir + "/" + name))))
}

func (s shipper) run(script sh.Script) command.Run {
	return command.Run{Name: string(script), Script: script, Directory: s.dir}
}

func (s shipper) build() command.Run { return s.run("echo new >built") }

func (s shipper) write(name string, body any) file.Content {
	return file.Content{Path: s.dir + "/" + name, Body: fmt.Sprint(body)}
}

func (s shipper) ship(body any) file.Content { return s.write(s.Name+"/app", body) }

func (s shipper) shell(script string) string {
	return fmt.Sprintf("{shell: %q, args: {chdir: %q}}", script, s.dir)
}

func TestGoRoleDoesNotShipAnOldFile(t *testing.T) {
	for name, work := range map[string]func(shipper){
		"input removed by the build":     func(s shipper) { s.Do(s.run("echo new >built; rm count"), s.ship(s.text)) },
		"input removed before the build": func(s shipper) { s.Do(s.run("rm count"), s.build(), s.ship(s.text)) },
		"input removed after the build": func(s shipper) {
			s.Do(s.build())
			s.Do(s.run("rm count"))
			s.Do(s.ship(s.text))
		},
		"invalid input":  func(s shipper) { s.Do(s.write("count", "many"), s.ship(s.count)) },
		"typed step":     func(s shipper) { s.Do(s.write("built", "new"), s.ship(s.text)) },
		"random content": func(s shipper) { s.Do(s.write("built", rand.Text()), s.ship(s.text)) },
		"after a count":  func(s shipper) { s.Do(s.write("count", s.count+1), s.write("built", "new"), s.ship(s.text)) },
		"before a count": func(s shipper) { s.Do(s.write("built", "new"), s.write("count", s.count+1), s.ship(s.text)) },
		"in Always": func(s shipper) {
			s.Try(func(h *recipes.Host) error { h.Do(s.build()); return nil }).
				Always(func(h *recipes.Host) error { h.Do(s.ship(s.text)); return nil })
		},
		"longer loop": func(s shipper) {
			s.Do(s.write("built", "old new"))
			for word := range strings.FieldsSeq(s.text) {
				s.Do(s.write(word, word))
			}
		},
		"YAML": func(s shipper) {
			playbook.Task(s.Host, s.shell("echo new >built"))
			playbook.Task(s.Host, s.shell("echo "+s.text+" >a/app"))
		},
		"variable": func(s shipper) {
			s.state.Conf = s.text
			s.Do(s.build())
			playbook.Task(s.Host, s.shell("echo {{ app_conf }} >a/app"), s.state)
		},
		"module": func(s shipper) {
			s.Do(s.build())
			playbook.Call(s.Host, "copy", fmt.Sprintf("{content: %s, dest: %s/a/app}", s.text, s.dir))
		},
		"handler": func(s shipper) { s.Task(s.build()).Notify(s.Handler("ship", s.state.logs(s.text))) },
		"handler in YAML": func(s shipper) {
			s.Task(s.build()).Notify(playbook.Handler(s.Host, "{name: ship, shell: echo "+s.text+" >"+s.dir+"/a/app}"))
		},
		"time in the file": func(s shipper) {
			s.Do(s.write("stamp", time.Now()), s.run("date +%T >built"), s.ship(s.text))
		},
		"YAML in a branch": func(s shipper) {
			ship := s.shell("echo " + s.text + " >a/app")
			s.After(s.Task(s.build()), func(h *recipes.Host, _ recipes.Result) error {
				playbook.Task(h, ship)
				return nil
			})
		},
		"unrelated sample": func(s shipper) {
			var previous []byte
			s.After(s.Task(command.Read{Name: "ask", Script: "true"}), func(*recipes.Host, recipes.Result) error {
				previous, _ = os.ReadFile(s.dir + "/built")
				return nil
			})
			s.After(s.Task(s.build()), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(s.ship(s.text + string(previous)))
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, work, "a")
			l.fails("out of date", l.play("\nroles: [app]"))
			l.expect(l.read("a/app")+l.read("a/log"), "")
		})
	}
}

func TestGoRoleWithChangingVariablesDoesNotShipAnOldFile(t *testing.T) {
	for _, expression := range []string{
		"lookup('pipe', 'echo piped')",
		"lookup('pipe', 'exit 1', errors='ignore') or 'none'",
		"lookup('password', '/dev/null') ~ lookup('password', '/dev/null')",
		"hostvars.b.mark | default('first')",
		"hostvars | join",
		"groups.ready | default([]) | join",
		"groups | join",
		"group_names | join",
		"query('inventory_hostnames', 'all') | join",
		"ansible_play_hosts | join",
	} {
		t.Run(expression, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				playbook.Task(s.Host, "set_fact: {mark: later}")
				playbook.Task(s.Host, "group_by: {key: ready}")
				playbook.Task(s.Host, "add_host: {name: added}")
				playbook.Task(s.Host, "{meta: end_host, when: inventory_hostname == 'b'}")
				s.Do(s.build())
				s.Do(s.write("name", "is "+s.state.Name))
				playbook.Call(s.Host, "copy", fmt.Sprintf("{content: %s, dest: %s/a/app}", s.text, s.dir))
			}, "a", "b")
			play := "\nroles: [{role: app, app_name: \"x{{ " + expression + " }}\"}]"
			l.fails("out of date", l.play(play))
			if !strings.HasPrefix(l.read("name"), "is x") {
				t.Error("the step with the variable has not run")
			}
			l.apply(l.play(play))
			l.expect(l.read("a/app"), "new")
		})
	}
}

func TestGoRoleWhoseTemplateFileUsesAnOldFile(t *testing.T) {
	for name, text := range map[string]string{
		"directly":            "{{ app_conf }}",
		"in another variable": "{{ alias }}",
		"in an included file": "{% include 'inner.j2' %}",
		"not at all":          "app_conf {{ app_name }}",
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				s.state.Conf = s.text
				s.Do(s.build())
				playbook.Task(s.Host, "{template: {src: '{{ item }}', dest: "+s.dir+"/a/app}, loop: [outer.j2]}", s.state)
			}, "a")
			l.write("roles/app/templates/outer.j2", text)
			l.write("roles/app/templates/inner.j2", "{{ app_conf }}")
			play := l.play("\nvars: {alias: '{{ app_conf }}'}\nroles: [app]")
			want := "app_conf one"
			if name != "not at all" {
				l.fails("out of date", play)
				want = "new"
			}
			l.apply(play)
			l.expect(l.read("a/app"), want)
		})
	}
}

func TestGoRoleWhoseFileAnotherHostMakes(t *testing.T) {
	for name, keyword := range map[string]string{"once": "run_once: true", "by the first": "when: inventory_hostname == 'a'"} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				playbook.Task(s.Host, "{shell: echo new >"+s.dir+"/built, delegate_to: localhost, "+keyword+"}")
				s.Do(s.ship(s.text))
			}, "a", "b")
			l.fails("out of date", l.play("\nroles: [app]"))
			l.expect(l.read("a/app")+l.read("b/app"), "")
		})
	}
}

func TestGoRoleThatWritesALocalFileBack(t *testing.T) {
	inAlways := true
	l := newShipperLab(t, func(s shipper) {
		restore := func(h *recipes.Host) error { h.Do(s.write("built", s.text)); return nil }
		patch := s.Try(func(h *recipes.Host) error { h.Do(s.run("printf patched >built")); return nil })
		if inAlways {
			patch.Always(restore)
		} else {
			s.Try(restore)
		}
	}, "a")
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("built"), "old")

	inAlways = false
	_, err := l.client().Apply(l.Context(), l.play("\nroles: [app]"))
	_, saved, _ := strings.Cut(fmt.Sprint(err), "is saved in ")
	saved, _, _ = strings.Cut(saved, ";")
	original, err := os.ReadFile(saved)
	l.must(err, os.Remove(saved))
	l.expect(string(original)+" "+l.read("built"), "old patched")
}

func TestGoRoleThatRefusesASecondRun(t *testing.T) {
	l := newSerialLab(t, "a") // the reads of other tests would count
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		if _, err := os.Stat(l.dir + "/done"); err == nil {
			return os.ErrExist
		}
		s := shipper{Host: h, dir: l.dir}
		s.Do(s.run("touch done"), s.ship("one"))
		return nil
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/app"), "one")
}

func TestGoRoleThatRightlyKeepsItsValues(t *testing.T) {
	for name, c := range map[string]struct {
		want string
		work func(shipper)
	}{
		"ship and remove": {"old", func(s shipper) {
			s.Do(s.ship(s.text), s.run("rm built"), s.write("id", rand.Text()), s.write("done", "yes"))
		}},
		"scripts after a removal": {"old", func(s shipper) {
			s.Do(s.ship(s.text), s.run("mv built sent"))
			s.Do(command.Run{Name: "done", Script: "true"})
			playbook.Task(s.Host, "shell: awk 'BEGIN {}'") // by their names, the helpers seem to hold the file
		}},
		"remove in YAML": {"old", func(s shipper) {
			playbook.Task(s.Host, s.shell("rm built"))
			playbook.Call(s.Host, "file", "{state: absent, path: "+s.dir+"/count}")
			s.Do(s.ship(s.text))
		}},
		"count": {"20", func(s shipper) { s.Do(s.write("count", s.count+1), s.write("done", "yes"), s.ship(10*(s.count+1))) }},
		"count for a branch": {"2", func(s shipper) {
			s.After(s.Task(s.write("count", s.count+1)), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(s.ship(s.count + 1))
				return nil
			})
		}},
		"count in YAML": {"2", func(s shipper) {
			playbook.Task(s.Host, s.shell("touch started"))
			playbook.Task(s.Host, s.shell(fmt.Sprintf("echo %d >count", s.count+1)))
			playbook.Task(s.Host, s.shell(fmt.Sprintf("echo %d >a/app", s.count+1)))
		}},
		"count in a template file": {"2", func(s shipper) {
			s.state.Conf = strconv.Itoa(s.count + 1)
			s.Do(s.write("app.j2", "{{ app_conf }}"), s.write("count", s.count+1))
			playbook.Task(s.Host, "template: {src: app.j2, dest: "+s.dir+"/a/app}", s.state)
		}},
		"lookup in a module call": {"piped", func(s shipper) {
			s.Do(s.build())
			playbook.Call(s.Host, "copy", `{content: "{{ lookup('pipe', 'echo piped') }}", dest: `+s.dir+"/a/app}")
		}},
		"random value and time": {"done", func(s shipper) {
			s.Do(s.build())
			playbook.Call(s.Host, "copy", `{content: "{{ 9999 | random }} {{ now() }}", dest: `+s.dir+"/id}")
			s.Do(s.ship("done"))
		}},
		"backup": {"old", func(s shipper) { s.Do(s.ship(s.text), s.write("built", "new"), s.write("done", "yes")) }},
		"unused variable": {"one", func(s shipper) {
			s.state.Conf = s.text
			s.Do(s.build())
			playbook.Task(s.Host, "debug: {var: app_conf}", s.state)
			playbook.Task(s.Host, s.shell("echo {{ app_name }} >a/app"), s.state)
		}},
		"rescue": {"old", func(s shipper) {
			s.Try(func(h *recipes.Host) error {
				h.Do(s.write("built", "new"), s.run("false"))
				return nil
			}).Rescue(func(h *recipes.Host) error {
				h.Do(s.ship(s.text))
				return nil
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, c.work, "a")
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("a/app"), c.want)
			if got := fmt.Sprint(l.warnings()); strings.Contains(got, "may use a local file") != (name == "rescue") {
				t.Errorf("the warnings are %q", got)
			}
		})
	}
}

func TestGoRoleThatShipsFirstUnderAnotherName(t *testing.T) {
	l := withShipper(newAliasLab(t), func(s shipper) {
		for _, script := range []string{"touch first", "touch second", "echo " + s.text + " >a/app", "echo new >built"} {
			playbook.Task(s.Host, s.shell(script))
		}
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/app"), "old")
}

func TestGoRoleWhoseHostvarsChange(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		playbook.Task(s.Host, "set_fact: {mark: later}")
		s.Do(s.write(s.Name+"/started", "yes"), s.ship(s.state.Name))
	}, "a", "b")
	l.apply(l.play("\nroles: [{role: app, app_name: \"{{ hostvars.a.mark | default('first') }}\"}]"))
	l.expect(l.read("b/app"), "first")
}

func TestGoRoleWhoseGroupGrows(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		playbook.Task(s.Host, "group_by: {key: ready}")
		s.Do(s.write("started", "yes"), s.ship(s.state.Name))
	}, "a")
	l.apply(l.play("\nroles: [{role: app, app_name: 'n{{ groups.ready | default([]) | length }}'}]"))
	l.expect(l.read("a/app"), "n0")
}

func TestGoRoleMasksTheErrorOfANewBuild(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		path, build, ship := s.dir+"/built", s.run("echo hunter$((1+1))secret >built"), s.ship("done")
		s.After(s.Task(s.write("started", "yes")), func(h *recipes.Host, _ recipes.Result) error {
			token := strings.TrimSpace(string(recipes.Must(os.ReadFile(path))))
			if token != "old" {
				h.Conceal(sh.NewSecret(token))
				return fmt.Errorf("bad token %s", token)
			}
			h.Do(build, ship)
			return nil
		})
	}, "a")
	_, err := l.client().Apply(l.Context(), l.play("\nroles: [app]"))
	if text := fmt.Sprint(err); !strings.Contains(text, "bad token") || strings.Contains(text, "hunter2secret") {
		t.Errorf("the error is %v", err)
	}
}

func TestGoRoleWhoseFirstHostCounts(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		playbook.Task(s.Host, fmt.Sprintf("{shell: echo %d >%s/count, delegate_to: localhost, when: inventory_hostname == 'a'}", s.count+1, s.dir))
		playbook.Task(s.Host, s.shell(fmt.Sprintf("echo %d >%s/app", s.count+1, s.Name)))
	}, "a", "b")
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/app")+l.read("b/app"), "22")
}

func TestGoRoleDoesNotRepeatASideEffectForEachStep(t *testing.T) {
	const steps = 8
	var calls atomic.Int64
	dir := t.TempDir()
	l := newShipperLab(t, func(s shipper) {
		s.After(s.Task(s.write("started", "yes")), func(h *recipes.Host, _ recipes.Result) error {
			calls.Add(1)
			for i := range steps {
				h.Do(file.Content{Path: dir + "/" + strconv.Itoa(i), Body: "yes"})
			}
			return nil
		})
	}, "a")
	l.apply(l.play("\nroles: [app]"))
	if calls.Load() >= steps {
		t.Errorf("the function was called %d times", calls.Load())
	}
}

func TestGoRoleWaitsForTheClockOnce(t *testing.T) {
	const steps = 20
	var builds atomic.Int64
	l := newShipperLab(t, func(s shipper) {
		now := time.Unix(builds.Add(1), 0).Format(time.TimeOnly)
		for i := range steps {
			s.Do(s.write(strconv.Itoa(i), now))
		}
	}, "a")
	l.apply(l.play("\nroles: [app]"))
	if builds.Load() >= 2*steps {
		t.Errorf("the role was built %d times", builds.Load())
	}
}

func TestGoRoleThatCountsOnTwoHosts(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		s.Do(s.write(s.Name+"/started", "yes"), s.write("count", s.count+1), s.ship(s.count+1))
	}, "a", "b")
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/app")+l.read("b/app"), "22")
}

func TestGoRoleRunsItsLookupOnce(t *testing.T) {
	l := newShipperLab(t, func(s shipper) { s.Do(s.build(), s.ship(s.state.Name)) }, "a")
	l.apply(l.play("\nroles: [{role: app, app_name: \"{{ lookup('pipe', 'echo piped | tee -a calls') }}\"}]"))
	l.expect(l.read("a/app"), "piped")
	l.expect(l.read("calls"), "piped")
}

func TestGoRoleWhoseLookupHasNewTermsAndTheSameAnswer(t *testing.T) {
	newShipperLab(t, buildAndShipName, "a").ships(withAppName("lookup('pipe', 'echo piped #' ~ lookup('file', 'built'))"), "piped", false)
}

func TestGoRoleWhoseNewBuildNeedsALookup(t *testing.T) {
	play := withAppName("lookup('pipe', 'touch asked') if lookup('file', 'built') == 'new' else 'none'")
	t.Run("old file", func(t *testing.T) {
		newShipperLab(t, func(s shipper) { s.Do(s.build(), s.ship(s.text)) }, "a").refusesOldFile(play)
	})
	t.Run("changed by the last step", func(t *testing.T) {
		newShipperLab(t, func(s shipper) { s.Do(s.ship("one"), s.build()) }, "a").ships(play, "one", false)
	})
}

func (s shipper) ask(probe string) (string, bool) {
	parse := func(printed string) (string, error) { return strings.TrimSpace(printed), nil }
	return facts.Fact[string]{Name: probe, Probe: sh.Script(probe), Parse: parse}.Of(s.Host)
}

func TestGoRoleWhoseNewBuildNeedsAFact(t *testing.T) {
	const play = "\nroles: [app]"
	t.Run("old file", func(t *testing.T) {
		newShipperLab(t, func(s shipper) {
			if text, known := s.ask("echo " + s.text); known {
				s.Do(s.run("echo new | tee bui*"), s.ship(text))
			}
		}, "a").refusesOldFile(play)
	})
	t.Run("count", func(t *testing.T) {
		newShipperLab(t, func(s shipper) {
			if next, known := s.ask(fmt.Sprint("expr 1 + ", s.count)); known {
				s.Do(s.write("count", next), s.ship(next))
			}
		}, "a").ships(play, "2", false)
	})
	t.Run("about a later step", func(t *testing.T) {
		newShipperLab(t, func(s shipper) {
			if s.text == "new" {
				s.ask("cat " + s.dir + "/a/app")
			}
			s.Do(s.build(), s.ship("one"))
		}, "a").ships(play, "one", false)
	})
}

func TestGoRoleThatTakesASampleBeforeATypedChange(t *testing.T) {
	for _, kind := range []string{"file", "sample"} {
		t.Run(kind, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				var previous []byte
				s.After(s.Task(command.Read{Name: "ask", Script: "true"}), func(*recipes.Host, recipes.Result) error {
					previous, _ = os.ReadFile(s.dir + "/built")
					return nil
				})
				s.After(s.Task(s.write("built", "new")), func(h *recipes.Host, _ recipes.Result) error {
					h.Do(s.ship(map[string]string{"file": s.text, "sample": string(previous)}[kind]))
					return nil
				})
			}, "a")
			if kind == "file" {
				l.refusesOldFile("\nroles: [app]")
				return
			}
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("a/app"), "old")
		})
	}
}

func TestGoRoleWithAFilterInPythonDoesNotShipAnOldFile(t *testing.T) {
	l := newShipperLab(t, func(s shipper) { s.Do(s.build(), s.ship(s.state.Name+s.text)) }, "a")
	needAnsible(l)
	l.write("filter_plugins/own.py", "class FilterModule:\n    def filters(self):\n        return {'twice': lambda s: s + s}\n")
	l.fails("out of date", l.play("\nroles: [{role: app, app_name: \"{{ 'a' | twice }}\"}]"))
	l.expect(l.read("a/app"), "")
}

func TestGoRoleWhoseFileGoesThroughAFilterInPython(t *testing.T) {
	for _, expression := range []string{"built | show", "'a' | show(built)", "[{'key': built}] | show", "'a' | show(named=built)"} {
		t.Run(expression, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) { s.Do(s.build(), s.ship(s.state.Name)) }, "a")
			needAnsible(l)
			l.write("filter_plugins/own.py", "class FilterModule:\n    def filters(self):\n        return {'show': lambda *a, **k: 'is %s %s' % (a, k)}\n")
			play := "\nvars: {built: \"{{ lookup('file', '" + l.dir + "/built') }}\"}\nroles: [{role: app, app_name: \"{{ " + expression + " }}\"}]"
			l.fails("out of date", l.play(play))
			l.expect(l.read("a/app"), "")
			l.apply(l.play(play))
			if got := l.read("a/app"); !strings.Contains(got, "new") {
				t.Errorf("the host has %q", got)
			}
		})
	}
}

func TestGoRoleWarnsOfItsFirstChoice(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		s.Do(s.run("echo 1 >count"))
		for i := range s.count {
			s.Do(s.write(strconv.Itoa(i), i))
		}
	}, "a")
	l.write("count", "2")
	l.apply(l.play("\nroles: [app]"))
	if got := strings.Join(l.warnings(), "\n"); !strings.Contains(got, "has chosen its tasks") {
		t.Errorf("the warnings are %q", got)
	}
}

func TestGoRoleInSyncIsNotBuiltAgain(t *testing.T) {
	var builds atomic.Int64
	steps := 5
	l := newShipperLab(t, func(s shipper) {
		builds.Add(1)
		for i := range steps {
			s.Do(s.write(strconv.Itoa(i), s.text))
		}
	}, "a")
	countBuilds := func() string {
		l.apply(l.play("\nroles: [app]"))
		return fmt.Sprint(builds.Swap(0))
	}
	countBuilds()
	inSync := countBuilds()
	steps = 0
	l.expect(inSync, countBuilds())
}
