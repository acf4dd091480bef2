//go:build linux

package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
)

// tenfold compares hrun on the control node alone at a size and at ten times that, in time and in memory.
func tenfold(what string, size int, goal float64, arguments func(t *trial, n int) []string) func(*trial) []table.Row {
	return func(t *trial) []table.Row {
		at := func(n int) *contender {
			c := &contender{name: table.Grouped(n)}
			c.before = func() {
				c.command = append([]string{t.hrun}, append(arguments(t, n), "-e", "hrun_state="+t.path("state"))...)
			}
			return c
		}
		n := t.size(size, 2)
		few, many := at(n), at(10*n)
		t.race(few, many)
		name := table.Grouped(10*n) + " " + what
		return []table.Row{slower(name, many.wall(), few.wall(), goal), slower(name+", peak memory", many.peak(), few.peak(), goal)}
	}
}

func (c *contender) peak() figure {
	if c.stopped > 0 {
		return c.wall()
	}
	mebibytes := c.median(func(u usage) float64 { return float64(u.peak) }) / (1 << 20)
	return figure{c.name, rounded(mebibytes) + " MiB", mebibytes}
}

// locally returns the arguments that apply tasks to n hosts with a local connection.
func (t *trial) locally(n int, tasks ...string) []string {
	inventory := fmt.Sprintf("host[1:%d] ansible_connection=local\n", n)
	play := "- hosts: all\n  gather_facts: false\n  tasks:\n  - " + strings.Join(tasks, "\n  - ") + "\n"
	return []string{"apply", t.write("*.yml", play), "-i", t.write("*.ini", inventory)}
}

func localCopies(t *trial, n int) []string {
	dir, err := os.MkdirTemp(t.dir, "")
	must(err)
	return t.locally(n, fmt.Sprintf("copy: {dest: '%s/{{ inventory_hostname }}', content: text}", dir))
}

func localFacts(t *trial, n int) []string { return t.locally(n, "set_fact: {seen: true}") }

func vaultValues(t *trial, n int) []string {
	vault, err := workload.Vault(n)
	must(err)
	return append(t.locally(1, workload.VaultLoop),
		"-e", "@"+t.write("*.yml", vault), "--vault-password-file", t.write("password", workload.VaultPassword))
}

// accumulate returns a case in which each item of a loop adds to the variable all.
func accumulate(expression string) func(*trial, int) []string {
	return func(t *trial, n int) []string {
		return t.locally(1, fmt.Sprintf(`{set_fact: {all: "{{ %s }}"}, loop: "{{ range(%d) | list }}"}`, expression, n),
			fmt.Sprintf("assert: {that: all | length == %d}", n))
	}
}

func checkedEdits(t *trial, n int) []string {
	file := t.write("*.conf", "# start\n")
	var tasks []string
	for i := range n {
		tasks = append(tasks, fmt.Sprintf("lineinfile: {path: %s, regexp: '^key%d=', line: 'key%[2]d=a value of ordinary length'}", file, i))
	}
	return append(t.locally(1, tasks...), "--check")
}

// largeInventory returns a case that pings one host of an inventory.
func largeInventory(extension string, text func(hosts int) string) func(*trial, int) []string {
	return func(t *trial, n int) []string {
		return []string{"exec", "host1", "-m", "ping", "-i", t.write("*"+extension, text(n))}
	}
}

// explained returns a case that explains the variable x in a play that repeats a task. That is a format
// for the task's number.
func explained(task string) func(*trial, int) []string {
	return func(t *trial, n int) []string {
		play := "- hosts: all\n  gather_facts: false\n  vars: {x: []}\n  tasks:\n  - {command: id, register: id}\n" + workload.Numbered(n, "  - "+task+"\n")
		return []string{"explain", t.write("*.yml", play), "host1", "x", "-i", t.write("*.ini", workload.INIInventory(1))}
	}
}
