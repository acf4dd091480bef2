package playbook_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
)

// gated is a command that logs its start, waits for the file "gate", and logs its end.
const gated = `shell: "echo start >>{{ dir }}/log; echo x >{{ dir }}/made; until [ -e {{ root }}/gate ]; do sleep 0.05; done; echo end >>{{ dir }}/log"`

// graceful is a grace period that opens the gate once the worker waits for its scripts.
type graceful struct {
	context.Context
	open func()
}

func (g graceful) Done() <-chan struct{} {
	g.open()
	return g.Context.Done()
}

// restart is like transcript, and restarts the worker of queue b once the hosts have started a
// gated command. That ends within the grace period, or else only after it. AtStop is the log of
// b1 and b2 when the first worker has gone.
func (f *fleet) restart(inTime bool, hosts ...string) (got, atStop string, err error) {
	engine, open := &durabletest.Engine{}, sync.OnceFunc(func() { f.write("hosts.d/gate", "") })
	grace, cancel := context.WithTimeout(f.Context(), time.Minute)
	defer cancel()
	var restarting sync.WaitGroup
	workers, recipe := 0, f.recipe
	f.recipe = func(checkout string) recipes.Recipe {
		if strings.HasSuffix(checkout, "/b") {
			workers++
			if workers == 2 {
				atStop = f.read("hosts.d/b1/log") + "; " + f.read("hosts.d/b2/log")
				open()
			}
		}
		return recipe(checkout)
	}
	restarting.Go(func() {
		for _, host := range hosts {
			for f.read("hosts.d/"+host+"/made") == "" {
				time.Sleep(10 * time.Millisecond)
				if grace.Err() != nil {
					return
				}
			}
		}
		if inTime {
			engine.Restart(graceful{grace, open}, "b")
			return
		}
		cancel()
		engine.Restart(grace, "b")
	})
	got, err = f.transcript(engine)
	cancel()
	restarting.Wait()
	if workers != 2 {
		f.Errorf("queue b has had %d workers:\n%s\n%v", workers, got, err)
	}
	return got, atStop, err
}

// In one process, the two commands would share a round trip.
func TestStoppingWorkerStartsNoFurtherCommand(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1
  tasks:
  - file: {path: /, state: directory}
  - {` + gated + `}
  - shell: echo next >>{{ dir }}/log`)})
	got, atStop, err := f.restart(true, "b1")
	if log := f.read("hosts.d/b1/log"); err != nil || atStop != "start end; " || log != "start end next" {
		t.Errorf("the log is %q, and was %q after the stop\n%s\n%v", log, atStop, got, err)
	}
}

func TestWorkersFinishTheirScriptsBeforeARestart(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		keywords, atStop string
		started          []string
	}{
		"command":   {"", "start end; start end", []string{"b1", "b2"}},
		"guarded":   {`, args: {creates: "{{ dir }}/made"}`, "start end; start end", []string{"b1", "b2"}},
		"delegated": {", delegate_to: localhost", "start end; start end", []string{"b1", "b2"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1,b2
  tasks:
  - {` + gated + c.keywords + `, register: r}
  - shell: echo next{{ r.rc }} >>{{ dir }}/log`)})
			got, atStop, err := f.restart(true, c.started...)
			if logs := f.read("hosts.d/b1/log") + "; " + f.read("hosts.d/b2/log"); err != nil || atStop != c.atStop || logs != "start end next0; start end next0" {
				t.Errorf("the logs are %q, and were %q after the stop\n%s\n%v", logs, atStop, got, err)
			}
		})
	}
}

func TestTakeoverOfACommandThatWasCutOff(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ keywords, log, err string }{
		"command":         {"", "start", "stopped during a command"},
		"guard satisfied": {`, args: {creates: "{{ dir }}/made"}`, "start", "stopped during a command"},
		"guard still due": {`, args: {creates: "{{ dir }}/other"}`, "start start end", ""},
		"read-only":       {", changed_when: false, check_mode: false", "start start end", ""},
		"change hidden":   {", changed_when: false", "start", "stopped during a command"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, map[string]string{"site.yml": site("- hosts: b1\n  tasks:\n  - {" + gated + c.keywords + "}")})
			got, _, err := f.restart(false, "b1")
			if log := f.read("hosts.d/b1/log"); log != c.log || (err == nil) != (c.err == "") || err != nil && (!strings.Contains(err.Error(), c.err) || !strings.Contains(got, "shell=failed")) {
				t.Errorf("the log is %q\n%s\n%v", log, got, err)
			}
		})
	}
}
