package playbook_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// In these tests, a plain comparison with a new build does not show the change.

func (l *lab) failsForOldFile(message, play string) {
	l.Helper()
	_, err := l.client().Apply(l.Context(), l.play(play))
	if !strings.Contains(fmt.Sprint(err), message) {
		l.Fatalf("the host has %q, and the error is %v", l.read("a/app"), err)
	}
}

func shipConfigurations(s shipper) {
	for _, path := range recipes.Must(filepath.Glob(s.dir + "/*.conf")) {
		s.Do(s.run(sh.Cmd("cp", path, "a/app")))
	}
}

func TestGoRoleWithAnEmptyLoopAndNoNewBuild(t *testing.T) {
	for name, c := range map[string]struct {
		expression, probe string
		cleanup           sh.Script
	}{
		"lookup":        {expression: piped("touch asked") + " if lookup('file', 'built') == 'new' else 'none'"},
		"fact":          {expression: "'none'", probe: "echo "},
		"failing fact":  {expression: "'none'", probe: "test old = "},
		"removed input": {expression: "'none'", cleanup: "rm count"},
		"invalid input": {expression: "'none'", cleanup: "echo many >count"},
	} {
		build := "echo new | tee built >app.conf; " + c.cleanup
		ask := func(s shipper) {
			if c.probe != "" {
				s.ask(c.probe + s.text)
			}
		}
		t.Run(name+" before the loop", func(t *testing.T) {
			newShipperLab(t, func(s shipper) {
				ask(s)
				s.Do(s.run(build))
				shipConfigurations(s)
			}, "a").failsForOldFile("may have left out steps", withAppName(c.expression))
		})
		t.Run(name+" after the loop", func(t *testing.T) {
			newShipperLab(t, func(s shipper) {
				ask(s)
				shipConfigurations(s)
				s.Do(s.run(build))
			}, "a").ships(withAppName(c.expression), "", false)
		})
	}
}

func unpackFirst(s shipper) { s.Do(s.run("mv built app.conf")) }

func archiveLast(s shipper) { s.Do(s.run("mv built sent")) }

func TestGoRoleWithAnEmptyLoopAfterAHelper(t *testing.T) {
	newShipperLab(t, func(s shipper) {
		unpackFirst(s)
		shipConfigurations(s)
	}, "a").failsForOldFile("may have left out steps", "\nroles: [app]")
}

func TestGoRoleWithAnEmptyLoopBeforeAHelper(t *testing.T) {
	newShipperLab(t, func(s shipper) {
		shipConfigurations(s)
		archiveLast(s)
	}, "a").ships("\nroles: [app]", "", false)
}

func TestGoRoleWithAnEmptyLoopAndALateNewBuild(t *testing.T) {
	for made, fails := range map[string]bool{"app.conf": true, "other": false} {
		t.Run(made, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				playbook.Task(s.Host, s.shell("mv count "+made))
				shipConfigurations(s)
				playbook.Task(s.Host, s.shell("echo 1 >count"))
			}, "a")
			if fails {
				l.failsForOldFile("has not run", "\nroles: [app]")
			} else {
				l.ships("\nroles: [app]", "", false)
			}
		})
	}
}

func TestGoRoleWithAnEmptyLoopInABranchWithEffects(t *testing.T) {
	for made, fails := range map[string]bool{"app.conf": true, "other": false} {
		t.Run(made, func(t *testing.T) {
			var calls atomic.Int64
			l := newShipperLab(t, func(s shipper) {
				s.After(s.Task(s.run("true")), func(h *recipes.Host, _ recipes.Result) error {
					calls.Add(1)
					h.Do(s.run(sh.Cmd("cp", "built", made)))
					shipConfigurations(shipper{Host: h, dir: s.dir})
					return nil
				})
			}, "a")
			if fails {
				l.failsForOldFile("has not run", "\nroles: [app]")
			} else {
				l.ships("\nroles: [app]", "", false)
			}
		})
	}
}

func TestGoRoleThatEndsAfterAnEmptyLoop(t *testing.T) {
	for _, action := range []string{"end_role", "end_host", "end_play"} {
		t.Run(action, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				s.Do(s.run("echo new >app.conf"))
				shipConfigurations(s)
				playbook.Task(s.Host, "meta: "+action)
			}, "a")
			l.failsForOldFile("has not run", "\nroles: [app]")
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("a/app"), "new")
		})
	}
}

func TestGoRoleWithAProgramLaterInAPipeline(t *testing.T) {
	l := newShipperLab(t, delegateAndShipName, "a")
	l.write("tool", "cat $(echo BUILT | tr A-Z a-z)")
	l.failsForOldFile("out of date", withAppName(piped("hostname | sh tool")))
	l.write("built", "old")
	l.must(os.Chmod(l.dir+"/tool", 0o755))
	l.failsForOldFile("out of date", withAppName(piped("hostname | "+l.dir+"/tool")))
	for _, command := range []string{"hostname | /usr/bin/cut -d. -f1", "head -c9 /dev/urandom | od -An -tx1 | fold -w9 | tr -d /", "hostname || echo none"} {
		l.write("built", "old")
		l.apply(l.play(withAppName(piped(command))))
	}
}

func TestGoRoleWhoseStepDiffersInEachCall(t *testing.T) {
	var calls atomic.Int64
	for name, work := range map[string]func(shipper){
		"number": func(s shipper) {
			s.After(s.Task(s.build()), func(h *recipes.Host, _ recipes.Result) error {
				playbook.Task(h, s.shell(fmt.Sprint("echo ", fingerprint(s.state.Name), calls.Add(1), " >a/app")))
				return nil
			})
		},
		"random value outside After": func(s shipper) { s.Do(s.build(), s.ship(s.state.Name+" "+rand.Text())) },
		"random value": func(s shipper) {
			s.After(s.Task(s.build()), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(s.ship(s.state.Name + " " + rand.Text()))
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, work, "a")
			l.failsForOldFile("out of date", withAppName("lookup('file', 'built')"))
			l.expect(l.read("a/app"), "")
			l.apply(l.play(withAppName("lookup('file', 'built')")))
			l.write("built", "old")
			l.apply(l.play(withAppName("lookup('file', 'count')")))
		})
	}
}

func TestGoRoleWhoseBranchReadsAFileForARandomStep(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		s.After(s.Task(s.run("true")), func(h *recipes.Host, _ recipes.Result) error {
			h.Do(s.build())
			h.Do(s.ship(string(recipes.Must(os.ReadFile(s.dir+"/built"))) + " " + rand.Text()))
			return nil
		})
	}, "a")
	l.failsForOldFile("out of date", "\nroles: [app]")
	l.apply(l.play("\nroles: [app]"))
}

func TestGoRoleWhoseLookupAndStepWriteOneFile(t *testing.T) {
	for _, expression := range []string{
		piped("test -e token || echo first >token; cat token"),
		piped("test -e token || echo first >token") + " ~ " + piped("cat token"),
		"lookup('password', playbook_dir ~ '/token')",
		"lookup('password', 'token length=8')",
	} {
		for written, fails := range map[string]bool{"token": true, "other": false} {
			t.Run(written+" "+strings.ReplaceAll(expression, ",", ""), func(t *testing.T) {
				l := newShipperLab(t, func(s shipper) { s.Do(s.write(written, "new"), s.ship(s.state.Name)) }, "a")
				if fails {
					l.refusesOldFile(withAppName(expression))
				} else {
					l.apply(l.play(withAppName(expression)))
					l.expect(l.read("a/app"), l.read("token"))
				}
			})
		}
	}
}

func TestGoRoleWhoseTaskAddsASaltToItsPassword(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		playbook.Task(s.Host, `copy: {content: "{{ lookup('password', 'token encrypt=sha512_crypt') }}", dest: `+s.dir+"/hash}")
		s.Do(s.ship(s.state.Name))
	}, "a", "b")
	l.apply(l.play(withAppName("lookup('password', 'token')")))
	password, _, _ := strings.Cut(l.read("token"), " salt=")
	l.expect(l.read("a/app"), password)
}

func TestGoRoleWhoseLookupAndStepShareALog(t *testing.T) {
	for _, command := range []string{"echo asked >>log; echo token", "echo token | tee -a log", "expr token 2>log"} {
		t.Run(command, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) { s.Do(s.run("echo started >>log"), s.ship(s.state.Name)) }, "a", "b")
			l.apply(l.play(withAppName(piped(command))))
			l.expect(l.read("a/app"), "token")
		})
	}
}

func TestGoRoleWhoseLookupHasNoPathInItsTerms(t *testing.T) {
	const plugin = "from ansible.plugins.lookup import LookupBase\nclass LookupModule(LookupBase):\n" +
		"    def run(self, terms, variables=None, **options):\n        return [open(%s).read().strip()]\n"
	for name, c := range map[string]struct {
		arguments, path string
		work            func(shipper)
	}{
		"option":      {", file=playbook_dir ~ '/built'", "options['file']", buildAndShipName},
		"search path": {", 'link'", "self.find_file_in_search_path(variables, 'files', terms[0])", buildAndShipName},
		"in its code": {"", "variables['playbook_dir'] + '/built'", buildAndShipName},
		"computed":    {"", "variables['playbook_dir'] + '/BUILT'.lower()", delegateAndShipName},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, c.work, "a")
			needAnsible(l)
			l.write("lookup_plugins/own.py", fmt.Sprintf(plugin, c.path))
			l.must(os.MkdirAll(l.dir+"/files", 0o755), os.Symlink("../built", l.dir+"/files/link"))
			expression := "lookup('own'" + c.arguments + ")"
			l.failsForOldFile("out of date", withAppName(expression))
			l.apply(l.play("\npre_tasks: [set_fact: {kept: \"{{ " + expression + " }}\"}]" + withAppName("kept")))
			l.expect(l.read("a/app"), "new")
		})
	}
}

func TestGoRoleWithASaltedHashOfAnUnknownFile(t *testing.T) {
	l := newSerialLab(t, "a")
	l.write("built", "old")
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		s := shipper{Host: h, dir: l.dir}
		password := string(recipes.Must(os.ReadFile(fmt.Sprintf("%s/built", l.dir))))
		h.Do(s.build())
		h.Do(s.ship(fingerprint(password + rand.Text())))
		return nil
	})
	l.failsForOldFile("it differs in each build", "\nroles: [app]")
}

func TestGoRoleWithASaltedHashOfAnOldFile(t *testing.T) {
	l := newSerialLab(t, "a")
	t.Setenv("PASSWORD_FILE", l.write("built", "old"))
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		s := shipper{Host: h, dir: l.dir}
		password := string(recipes.Must(os.ReadFile(os.Getenv("PASSWORD_FILE"))))
		h.Do(s.build())
		h.Do(s.ship(fingerprint(password + rand.Text())))
		return nil
	})
	l.failsForOldFile("out of date", "\nroles: [app]")
	l.apply(l.play("\nroles: [app]"))
}
