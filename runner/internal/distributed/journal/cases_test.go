package journal_test

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// scenario is a run that must mean the same on every engine. Shows is a part of its output
// or its files that proves that it has done what its name says.
type scenario struct {
	name, shows string
	setup       func(l *lab) setup
}

func stages(build func(p *recipes.Play)) setup {
	return setup{recipe: recipe(func(p *recipes.Play) error { build(p); return nil })}
}

// configure changes a file, which needs a restart.
func (l *lab) configure(h *recipes.Host, r *recipes.Rolling) recipes.Step {
	restart := h.Handler("restart", command.Action{Script: "echo yes >" + sh.Word(l.path(h.Name, "restarted"))})
	restart.Rolling = r
	return h.Task(word{l.path(h.Name, "conf"), "new"}).Notify(restart)
}

// note adds a word to a file that all hosts share, unless it is there.
func (l *lab) note(name, text string) command.Command {
	file, text := sh.Word(l.path("order")), string(sh.Word(text))
	return command.Command{Name: name, Script: "echo " + sh.Script(text) + " >>" + file, Unless: "grep -qsx " + sh.Script(text) + " " + file + " || exit 1"}
}

func failing(host string, on ...string) tasks.Task {
	return command.Command{Name: "fragile", Script: "exit 3", Unless: sh.Script(fmt.Sprint(!strings.Contains(strings.Join(on, " "), host)))}
}

func scenarios() []scenario {
	return []scenario{
		{"results and handlers", "/b2/printed:migrate", func(l *lab) setup {
			return stages(func(p *recipes.Play) {
				p.Stage("one", l.hosts, role(func(h *recipes.Host) {
					h.After(l.configure(h, nil), func(h *recipes.Host, r recipes.Result) error {
						if r.Changed {
							h.After(h.Task(l.command(h.Name, "migrate")), func(h *recipes.Host, r recipes.Result) error {
								h.Do(word{l.path(h.Name, "printed"), strings.TrimSpace(r.Stdout)})
								return nil
							})
						} else {
							h.Do(word{l.path(h.Name, "unchanged"), "yes"})
						}
						return nil
					})
				}))
				p.Stage("two", l.hosts, role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "last"), "yes"}) }))
			})
		}},
		{"rolling update by rank", "/order:out-b2 in-b2 out-a2 in-a2 out-a1 in-a1 out-b1 in-b1", func(l *lab) setup {
			return stages(func(p *recipes.Play) {
				p.Stage("roll", l.hosts, role(func(h *recipes.Host) {
					l.configure(h, &recipes.Rolling{
						Name: "service", Rank: sh.Script(fmt.Sprint("echo ", strings.Index("b2 a2 a1 b1", h.Name))),
						Before: []tasks.Task{l.note("drain", "out-"+h.Name)}, After: []tasks.Task{l.note("undrain", "in-"+h.Name)},
					})
				}))
			})
		}},
		{"a failure stops later batches", "a2: s: skipped because another host failed", func(l *lab) setup {
			s := stages(func(p *recipes.Play) {
				p.Stage("s", l.hosts, role(func(h *recipes.Host) { l.configure(h, nil); h.Do(failing(h.Name, "b1")) }))
			})
			s.options.Serial = recipes.Batches{recipes.Hosts(1)}
			return s
		}},
		{"failures of both workers add up", "b2: next: skipped because another host failed", func(l *lab) setup {
			return stages(func(p *recipes.Play) {
				p.Stage("s", l.hosts, role(func(h *recipes.Host) { h.Barrier("all started"); h.Do(failing(h.Name, "a1", "b1")) })).MaxFail = recipes.Hosts(1)
				p.Stage("next", l.hosts, role(func(h *recipes.Host) { l.configure(h, nil) }))
			})
		}},
		{"facts and results of other hosts", "/a1/theirs:b1-elect", func(l *lab) setup {
			l.write("b1", "b1", "id")
			return stages(func(p *recipes.Play) {
				id, known := p.Fact(l.hosts[1], "id", "cat "+sh.Word(l.path("b1", "id")))
				if !known {
					return
				}
				var elect recipes.Step
				p.Stage("leader", l.hosts[3:], role(func(h *recipes.Host) { elect = h.Task(l.command(h.Name, "elect")) }))
				if r, known := p.Result(elect); known {
					p.Stage("all", l.hosts, role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "theirs"), id + "-" + strings.TrimSpace(r.Stdout)}) }))
				}
			})
		}},
		{"a deferred task asks another queue", "/b2/copy:join", func(l *lab) setup {
			return stages(func(p *recipes.Play) {
				p.Stage("token", l.hosts[:1], role(func(h *recipes.Host) { h.Do(word{l.path("a1", "token"), "join"}) }))
				p.Stage("join", l.hosts[1:], role(func(h *recipes.Host) {
					h.Do(recipes.Deferred{Name: "copy", From: l.hosts[:1], Source: "cat " + sh.Word(l.path("a1", "token")), Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
						return recipes.Resolved{Task: word{l.path(h.Name, "copy"), strings.TrimSpace(answers[0].Printed)}}, answers[0].Err
					}})
				}))
			})
		}},
		{"barriers", "/a1/second:yes", func(l *lab) setup {
			return stages(func(p *recipes.Play) {
				p.Stage("s", l.hosts, role(func(h *recipes.Host) {
					h.Do(word{l.path(h.Name, "first"), "yes"})
					h.Barrier("first")
					h.Do(command.Command{Name: "all are here", Script: "exit 1", Unless: "[ $(cat " + sh.Word(l.dir) + "/*/first | wc -l) = 4 ]"})
					h.Barrier("second")
					h.Do(word{l.path(h.Name, "second"), "yes"})
				}))
			})
		}},
		{"once, after an unreachable host", "/b1/log:init", func(l *lab) setup {
			l.down = "a1"
			return stages(func(p *recipes.Play) {
				p.StageOnce("init", l.hosts, role(func(h *recipes.Host) { h.Do(l.command(h.Name, "init")) }))
			})
		}},
		{"a read-only stage fails", "b2: check: word ready", func(l *lab) setup {
			for _, name := range []string{"a1", "b1", "a2"} {
				l.write("yes", name, "ready")
			}
			return stages(func(p *recipes.Play) {
				p.StageReadOnly("check", l.hosts, role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "ready"), "yes"}) }))
				p.Stage("change", l.hosts, role(func(h *recipes.Host) { l.configure(h, nil) }))
			})
		}},
		{"delegation within a queue, and a limit", "/a2/from-a1:yes", func(l *lab) setup {
			s := stages(func(p *recipes.Play) {
				p.Stage("s", []inventory.Host{l.hosts[0], l.hosts[1], l.hosts[3]}, role(func(h *recipes.Host) {
					other, _ := l.inv.Host(h.Name[:1] + "2")
					h.Task(word{l.path(other.Name, "from-"+h.Name), "yes"}).On(other)
				}))
			})
			s.options.Limit = "!b2"
			return s
		}},
		{"rescue", "/b1/log:rescue always", func(l *lab) setup {
			return stages(func(p *recipes.Play) {
				p.Stage("s", l.hosts, role(func(h *recipes.Host) {
					h.Try(role(func(h *recipes.Host) { h.Do(failing(h.Name, "b1"), word{l.path(h.Name, "tried"), "yes"}) })).
						Rescue(role(func(h *recipes.Host) { h.Do(l.command(h.Name, "rescue")) })).
						Always(role(func(h *recipes.Host) { h.Do(l.command(h.Name, "always")) }))
				}))
			})
		}},
		{"playbook", "/b2/log:first second-4", func(l *lab) setup {
			l.write(`- hosts: all
  gather_facts: false
  tasks:
    - {name: before, stat: {path: "{{ home }}/conf"}, register: before}
    - {name: configure, copy: {dest: "{{ home }}/conf", content: new}, register: conf, notify: restart}
    - {name: first, shell: "echo first >>{{ home }}/log; cat {{ home }}/../*/conf", when: conf is changed, register: first}
    - {name: second, shell: "echo second-{{ first.stdout.count('new') }} >>{{ home }}/log", when: not before.stat.exists}
  handlers:
    - {name: restart, shell: "echo yes >{{ home }}/restarted"}
`, "site.yml")
			return setup{recipe: playbook.Playbook{Files: []string{l.path("site.yml")}}}
		}},
		{"playbook in step", "/b2/seen:4", func(l *lab) setup {
			l.write(`- hosts: all
  gather_facts: false
  tasks:
    - {name: one, copy: {dest: "{{ home }}/one", content: "1"}}
    - {name: two, copy: {dest: "{{ home }}/two", content: "2"}}
    - {name: count, find: {paths: "{{ home }}/..", patterns: two, recurse: true}, register: found}
    - {name: note, copy: {dest: "{{ home }}/seen", content: "{{ found.matched }}"}}
- hosts: all
  gather_facts: false
  serial: 2
  strategy: free
  tasks:
    - {set_fact: {mark: "{{ inventory_hostname }}"}}
    - {fail: {}, when: inventory_hostname == 'a1'}
- hosts: a2
  gather_facts: false
  tasks:
    - {name: of a failed host, copy: {dest: "{{ home }}/mark", content: "{{ hostvars.a1.mark }}"}}
`, "site.yml")
			return setup{recipe: playbook.Playbook{Files: []string{l.path("site.yml")}}}
		}},
	}
}
