package explain_test

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/explain"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

var firstSeed = flag.Uint64("seed", 0, "the first seed of the random projects; 0 picks one")

// probe is a task that prints the subjects on a host.
type probe struct{ host, name string }

// printed collects what the probes of a run print, each time that they run.
type printed struct {
	observe.Nothing
	mu      sync.Mutex
	running map[string]string // the title of each host's task
	values  map[probe][][]any
}

func (p *printed) Start(t observe.Task) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running[t.Host] = t.Title
}

func (p *printed) Result(host string, r observe.Result) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if values, ok := r.Values["msg"].([]any); ok {
		at := probe{host, p.running[host]}
		p.values[at] = append(p.values[at], values)
	}
}

// project writes the files, and returns the playbook with its inventory.
func project(t *testing.T, files map[string]string) (string, func() *inventory.Inventory) {
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		write(t, dir, name, text+"\n")
	}
	var hosts strings.Builder
	for _, host := range []string{"g", "h", "i"} {
		fmt.Fprintf(&hosts, "%s ansible_connection=local hrun_state=%s\n", host, t.TempDir())
	}
	file := write(t, dir, "hosts", hosts.String())
	return filepath.Join(dir, "site.yml"), func() *inventory.Inventory {
		inv, err := inventory.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		return inv
	}
}

// compareWithRun explains each subject for two hosts, and then runs the project. It returns how many values
// the run has printed, and how many of them had been stated.
func compareWithRun(t *testing.T, files map[string]string) (all, stated int) {
	site, load := project(t, files)
	answers := map[string][]*explain.Answer{}
	for _, host := range []string{"g", "h"} {
		for _, subject := range subjects {
			answer, err := explain.Ask(t.Context(), explain.Question{Inventory: load(), Playbook: site, Host: host, Subject: subject})
			if err != nil {
				t.Fatalf("%s on %s: %v", subject, host, err)
			}
			answers[host] = append(answers[host], answer)
		}
	}

	run := &printed{running: map[string]string{}, values: map[probe][][]any{}}
	_, err := runner.New(load(), runner.Options{}).Apply(observe.With(t.Context(), run), playbook.Playbook{Files: []string{site}})
	if len(run.running) == 0 { // tasks may fail, but the run must start
		t.Fatal(err)
	}
	for at, times := range run.values {
		for i, answer := range answers[at.host] {
			known, open := statedAt(answer, at.name)
			for _, values := range times {
				all++
				got := fmt.Sprint(values[i])
				if slices.Contains(known, got) {
					stated++
				} else if !open {
					t.Errorf("%s on %s: %s is %q in the run, but explain states %q", at.name, at.host, subjects[i], got, known)
				}
			}
		}
	}
	if t.Failed() {
		for _, name := range slices.Sorted(maps.Keys(files)) {
			t.Logf("%s:\n%s", name, strings.ReplaceAll(files[name], strings.Join(subjects, ` }}", "{{ `), "..."))
		}
	}
	return all, stated
}

// statedAt returns the values that an answer has for a task, and whether it leaves one to the run.
func statedAt(answer *explain.Answer, task string) (known []string, open bool) {
	for _, r := range answer.Results {
		switch {
		case !slices.ContainsFunc(r.Tasks, func(t explain.Task) bool { return t.Name == task }):
		case r.Status == explain.Known:
			known = append(known, r.Value.Text)
		case r.Status == explain.Unknown:
			open = true
		}
	}
	isInRole := strings.HasPrefix(task, "r : ") // one use of it may be followed, and another not
	isLeftOut := (len(known) == 0 || isInRole) && len(answer.Warnings) > 0
	return known, open || isLeftOut
}

// These projects have combinations that few seeds give.
func TestStatedValuesInRareProjects(t *testing.T) {
	for name, seed := range map[string]uint64{
		"a failed host misses a shared fact":      1060,
		"group_by changes the order of the hosts": 1346,
		"an unknown role notifies a handler":      1356,
		"an unknown role runs once for all":       1368,
		"a later batch delegates a fact":          1501,
		"end_play follows a failure":              1791,
		"an unknown role adds a host":             700063,
		"a host may have joined the play":         510741,
		"the first host skips an include":         902179,
		"an unknown role ends the play":           3000865,
	} {
		t.Run(name, func(t *testing.T) { compareWithRun(t, generate(seed, false)) })
	}
}

func TestStatedValuesAreThoseOfARun(t *testing.T) {
	first := *firstSeed
	if first == 0 {
		first = 1 + soak.Random(t).Uint64N(1_000_000)
	}
	all, stated := 0, 0
	seeds := uint64(soak.Cases(10, 200))
	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			values, known := compareWithRun(t, generate(seed, false))
			all += values
			stated += known
		})
		t.Run(fmt.Sprint(seed, "-dense"), func(t *testing.T) { compareWithRun(t, generate(seed, true)) })
	}
	t.Logf("%d of %d values were stated", stated, all)
	if seeds >= 200 && stated < all/4 {
		t.Errorf("explain leaves too much to a run")
	}
}
