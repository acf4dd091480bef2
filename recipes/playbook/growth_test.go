package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// growing is a play of n tasks or items, each of which works on all that the earlier ones have made.
type growing struct {
	name  string
	tasks func(n int) string
	n     int
	most  cost // at that size
}

// cost is what a check takes on the control node, in MB.
type cost struct{ allocated, held float64 }

func accumulating(expression string) func(int) string {
	return func(n int) string {
		return fmt.Sprintf(`
  - {set_fact: {all: "{{ %s }}"}, loop: "{{ range(%d) | list }}"}`, expression, n)
	}
}

func growingPlays() []growing {
	return []growing{
		{"list", accumulating("all | default([]) + [item]"), 1500, cost{75, 6}},
		{"combine", accumulating("all | default({}) | combine({'k' ~ item: item})"), 1000, cost{62, 6}},
		{"lineinfile", func(n int) string {
			var tasks strings.Builder
			for i := range n {
				fmt.Fprintf(&tasks, "\n  - lineinfile: {path: '{{ playbook_dir }}/conf', create: true, regexp: '^key%d=', line: 'key%[1]d=a value of ordinary length'}", i)
			}
			return tasks.String()
		}, 300, cost{215, 8}},
	}
}

// check checks the play. Held is what is in use at its last result.
func (g growing) check(t testing.TB, n int) (c cost) {
	dir := t.TempDir()
	file := filepath.Join(dir, "site.yml")
	if err := os.WriteFile(file, []byte("- hosts: all\n  gather_facts: false\n  connection: local\n  tasks:"+g.tasks(n)), 0o644); err != nil {
		t.Fatal(err)
	}
	inv, err := inventory.Load("a,")
	if err != nil {
		t.Fatal(err)
	}
	var before, last runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	results := 0
	client := runner.New(inv, runner.Options{Reporter: report.Func(func(e report.Event) {
		if e.Kind != report.Task {
			return
		}
		results++
		if results == n {
			runtime.GC()
			runtime.ReadMemStats(&last)
		}
	})})
	if _, err := client.Check(t.Context(), playbook.Playbook{Files: []string{file}}); err != nil || results != n {
		t.Fatalf("%d results of %d: %v", results, n, err)
	}
	return cost{float64(last.TotalAlloc-before.TotalAlloc) / 1e6, (float64(last.HeapAlloc) - float64(before.HeapAlloc)) / 1e6}
}

func TestMemoryOfGrowingPlays(t *testing.T) {
	for _, g := range growingPlays() {
		if got := g.check(t, g.n); got.allocated > g.most.allocated || got.held > g.most.held {
			t.Errorf("%s takes %+v, and its budget is %+v", g.name, got, g.most)
		}
	}
}

func BenchmarkGrowingPlays(b *testing.B) {
	for _, g := range growingPlays() {
		for _, n := range []int{g.n / 3, g.n / 3 * 10} {
			b.Run(fmt.Sprint(g.name, "=", n), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					b.ReportMetric(g.check(b, n).held, "MB-held")
				}
			})
		}
	}
}

func TestCheckKnowsTheChecksumOfAnEditedFile(t *testing.T) {
	l := newLab(t, "a")
	l.check(l.play(`
tasks:
- {name: edit, lineinfile: {path: "{{ dir }}/log", line: x}}
- {name: copy, copy: {src: "{{ dir }}/log", remote_src: true, dest: "{{ dir }}/copy", checksum: 6fcf9dfbd479ed82697fee719b9f8c610a11ff2a}}`))
	l.expect(l.results(), "edit=planned copy=planned")
}
