package playbook_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/recipes/playbook"
)

func buildAndShipName(s shipper) { s.Do(s.build(), s.ship(s.state.Name)) }

func piped(command string) string { return "lookup('pipe', '" + command + "')" }

func TestGoRoleWhoseCommandPrintsAnOldFile(t *testing.T) {
	for _, expression := range []string{
		piped("cat built"),
		piped("cat bui*"),
		piped("sed -n 1p built"),
		piped("awk NF built"),
		piped("uniq built"),
		piped("echo built | xargs cat"),
		piped("cat built | tee copy"),
		piped("echo ' ~ lookup('file', 'built') ~ '"),
		piped("expr ' ~ lookup('file', 'built') ~ '"),
		"lookup('pipe', 'grep new built', errors='ignore') or 'none'",
		"lookup('ansible.builtin.pipe', '/bin/cat ' ~ (playbook_dir ~ '/built') | quote)",
		"query('lines', 'cat built') | first",
	} {
		t.Run(expression, func(t *testing.T) {
			l := newShipperLab(t, buildAndShipName, "a")
			l.refusesOldFile(withAppName(expression))
		})
	}
	t.Run("its time", func(t *testing.T) {
		l := newShipperLab(t, func(s shipper) { s.Do(s.run("touch -t 200106150000 built"), s.ship(s.state.Name)) }, "a")
		play := withAppName(piped("date -r built +%Y"))
		l.fails("out of date", l.play(play))
		l.ships(play, "2001", false)
	})
	t.Run("for YAML", func(t *testing.T) {
		l := newShipperLab(t, func(s shipper) {
			s.Do(s.build())
			playbook.Task(s.Host, s.shell("echo "+s.state.Name+" >a/app"))
		}, "a")
		l.refusesOldFile(withAppName(piped("cat built")))
	})
}

func TestGoRoleWhoseCommandKeepsItsAnswer(t *testing.T) {
	for expression, c := range map[string]struct {
		want  string
		warns bool
	}{
		piped("cat count"):                            {"1", false},
		piped("uniq count"):                           {"1", false},
		piped("sed s/.../x/ built"):                   {"x", false},
		piped("grep -c . built"):                      {"1", false},
		piped("date +%Y") + " | length":               {"4", false},
		piped("openssl rand -hex 2 | wc -l | tr 0 1"): {"1", false},
		piped("ls roles"):                             {"app", false},
		piped("nproc") + " is string | int":           {"1", false},
		piped("whoami") + " is string | int":          {"1", false},
	} {
		t.Run(expression, func(t *testing.T) {
			l := newShipperLab(t, buildAndShipName, "a")
			l.ships(withAppName(expression), c.want, c.warns)
		})
	}
}

func TestGoRoleThatRightlyKeepsACommandsAnswer(t *testing.T) {
	for _, command := range []string{"cat piped", "uniq piped"} {
		for name, work := range map[string]func(shipper){
			"used before the change": func(s shipper) {
				s.Do(s.ship(s.state.Name))
				s.Do(s.run("echo 7 >piped"), s.write("done", "yes"))
			},
			"removed":      func(s shipper) { s.Do(s.run("mv piped sent"), s.ship(s.state.Name)) },
			"same content": func(s shipper) { s.Do(s.run("printf 1 >piped"), s.ship(s.state.Name)) },
			"typed count":  func(s shipper) { s.Do(s.write("piped", s.state.Name), s.ship(s.state.Name)) },
			"count in YAML": func(s shipper) {
				playbook.Task(s.Host, s.shell("echo "+s.state.Name+" >piped"))
				s.Do(s.ship(s.state.Name))
			},
		} {
			t.Run(command+", "+name, func(t *testing.T) {
				l := newShipperLab(t, work, "a")
				l.write("piped", "1")
				l.apply(l.play(withAppName(piped(command) + " | int + 1")))
				l.expect(l.read("a/app"), "2")
			})
		}
	}
}

func TestGoRoleWhoseCommandCountsForTwoHosts(t *testing.T) {
	for _, keyword := range []string{"when: true", "run_once: true", "when: inventory_hostname == 'a'"} {
		t.Run(keyword, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				const task = "{shell: 'cd %s; echo %s >$$; mv $$ count', delegate_to: localhost, %s}"
				playbook.Task(s.Host, fmt.Sprintf(task, s.dir, s.state.Name, keyword))
				s.Do(s.run("touch started"))
				s.Do(s.ship(s.state.Name))
			}, "a", "b")
			l.apply(l.play(withAppName(piped("cat count") + " | int + 1")))
			l.expect(l.read("a/app")+l.read("b/app"), "22")
		})
	}
}

func TestGoRoleWhoseCommandDoesNotHideAnOldFile(t *testing.T) {
	for name, work := range map[string]func(shipper){
		"count": func(s shipper) {
			playbook.Task(s.Host, s.shell("echo "+s.state.Name+"0 >count; echo NEW | tr A-Z a-z >built"))
			s.Do(s.ship(s.state.Name + s.text))
		},
		"choice": func(s shipper) {
			s.Do(s.run("echo >>count; echo new >built"))
			if s.state.Name == "1" {
				s.Do(s.ship(s.text))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, work, "a")
			l.fails("out of date", l.play(withAppName(piped("uniq count"))))
		})
	}
}

func TestGoRoleWhoseCommandsReuseATemporaryFile(t *testing.T) {
	for _, write := range []string{">tmp", "| dd of=tmp status=none"} {
		t.Run(write, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) { s.Do(s.run("touch started"), s.ship(s.state.Name)) }, "a", "b")
			l.apply(l.play(withAppName(piped("echo ' ~ inventory_hostname ~ ' "+write) + " ~ " + piped("cat tmp"))))
			l.expect(l.read("a/app")+l.read("b/app"), "ab")
		})
	}
}

func TestGoRoleWhoseCommandRemovesItsFile(t *testing.T) {
	l := newShipperLab(t, func(s shipper) {
		s.Do(s.ship(s.state.Name))
		s.Do(s.run("printf next >token"), s.write("done", "yes"))
	}, "a")
	l.write("token", "first")
	l.apply(l.play(withAppName(piped("cat token; rm token"))))
	l.expect(l.read("a/app")+" "+l.read("token"), "first next")
}

func TestGoRoleWhoseTaskRunsTheCommand(t *testing.T) {
	newShipperLab(t, func(s shipper) {
		s.Do(s.build())
		playbook.Task(s.Host, fmt.Sprintf(`copy: {dest: %s/a/app, content: "{{ %s }}"}`, s.dir, piped("uniq built")))
	}, "a").ships("\nroles: [app]", "new", false)
}

func TestGoRoleWhoseCommandFailsWithTheNewFile(t *testing.T) {
	l := newShipperLab(t, buildAndShipName, "a")
	l.fails("out of date", l.play(withAppName(piped("grep old built"))))
}

func TestGoRoleWhoseCommandIsAScript(t *testing.T) {
	play := withAppName(piped("sh bin/version.sh"))
	for _, script := range []string{"cat built", `cat "$(dirname "$0")/../built"`, "top=.; cat $top/built"} {
		t.Run(script, func(t *testing.T) {
			l := newShipperLab(t, buildAndShipName, "a")
			l.write("bin/version.sh", script)
			l.refusesOldFile(play)
		})
	}
	t.Run("that writes", func(t *testing.T) {
		l := newShipperLab(t, buildAndShipName, "a")
		l.write("bin/version.sh", "printf x >>calls; cat built")
		l.refusesOldFile(play)
		l.expect(l.read("calls"), "xx")
	})
	t.Run("whose file gets the same content", func(t *testing.T) {
		l := newShipperLab(t, buildAndShipName, "a")
		l.write("built", "new\n")
		l.write("bin/version.sh", "cat built; echo $$")
		l.apply(l.play(play))
	})
	t.Run("that counts", func(t *testing.T) {
		l := newShipperLab(t, buildAndShipName, "a")
		l.write("bin/version.sh", "n=$(cat count); expr $n + 1 | tee count")
		l.apply(l.play(play))
		l.expect(l.read("a/app")+l.read("count"), "22")
	})
}

func TestGoRoleRunsAnUnknownProgramOnce(t *testing.T) {
	for name, log := range map[string]string{"hidden effect": "cal*", "visible effect": "calls"} {
		t.Run(name, func(t *testing.T) {
			l := newShipperLab(t, buildAndShipName, "a")
			l.write("calls", "")
			l.write("token.sh", "test -s built && echo token | tee -a "+log)
			l.fails("set_fact", l.play(withAppName(piped("sh token.sh"))))
			l.expect(l.read("calls"), "token")
		})
	}
}

func TestGoRoleWhoseProgramPrintsPartOfAFile(t *testing.T) {
	for part, fails := range map[string]bool{"1": false, "2": true} {
		t.Run(part, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) { s.Do(s.run("echo shop green >built"), s.ship(s.state.Name)) }, "a")
			l.write("built", "shop blue\n")
			l.write("part.sh", "cut -d' ' -f"+part+" built")
			play := withAppName(piped("sh part.sh"))
			if fails {
				l.fails("out of date", l.play(play))
			} else {
				l.ships(play, "shop", false)
			}
		})
	}
}

func TestGoRoleThatCountsWithAnUnknownProgram(t *testing.T) {
	newShipperLab(t, func(s shipper) {
		s.Do(s.write("count", s.state.Name+"0"))
		s.Do(s.ship(s.state.Name))
	}, "a").ships(withAppName(piped("uniq count")), "1", true)
}

func TestGoRoleLooksForNamedFilesWithoutEffects(t *testing.T) {
	for _, keyword := range []string{"when: true", "run_once: true", "delegate_to: localhost"} {
		t.Run(keyword, func(t *testing.T) {
			l := newShipperLab(t, func(s shipper) {
				s.Do(s.run("mkfifo pipe.sh; ln -s /dev/zero zero.sh; truncate -s 100G large.sh"))
				script := "ls pipe.sh zero.sh large.sh >{{ " + piped("printf x >>calls; echo list") + " }}"
				playbook.Task(s.Host, fmt.Sprintf("{shell: %q, args: {chdir: %q}, %s}", script, s.dir, keyword))
			}, "a")
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("calls"), "x")
		})
	}
}
