package playbook_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv/waittest"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// backgroundRun is a run for one host, beside others.
type backgroundRun struct {
	wait   func() error
	queued atomic.Bool // it has reported that it waits for a lock
}

func (l *lab) begin(host, tasks string) *backgroundRun {
	text := "- hosts: " + host + "\n  gather_facts: false\n  vars: {there: '{{ hostvars.lb.dir }}'}\n  tasks:" + strings.ReplaceAll(tasks, "\n", "\n  ")
	site := playbook.Playbook{Files: []string{l.write(host+".yml", text)}}
	r := &backgroundRun{}
	options := l.options
	options.Reporter = report.Func(func(e report.Event) {
		if e.Task == "waiting for the lock" {
			r.queued.Store(true)
		}
	})
	done := make(chan error, 1)
	go func() {
		_, err := runner.New(l.inv, options).Apply(l.Context(), site)
		done <- err
	}()
	r.wait = sync.OnceValue(func() error { return <-done })
	l.Cleanup(func() { _ = r.wait() })
	return r
}

// untilReleased is a command that notes its start and its end in the log of lb.
const untilReleased = `'echo began >>{{ there }}/log; until [ -e {{ there }}/go ]; do sleep 0.1; done; echo ended >>{{ there }}/log'`

func (l *lab) awaitBeginning() {
	waittest.Until(l, "the first run has begun", func() bool { return l.read("lb/log") == "began" })
}

func TestRunsShareADelegate(t *testing.T) {
	t.Parallel()
	for _, delegate := range []string{"lb", "localhost"} {
		t.Run(delegate, func(t *testing.T) {
			l := newLab(t, "a", "b", "lb")
			tasks := `
- {command: 'true', delegate_to: ` + delegate + `, notify: note}
- {shell: '` + meet(2) + `', timeout: 100}
- {shell: 'mkdir {{ there }}/alone && sleep 0.2 && rmdir {{ there }}/alone', delegate_to: ` + delegate + `, loop: [1, 2]}
- {lineinfile: {path: '{{ there }}/log', line: '{{ inventory_hostname }}{{ item }}'}, delegate_to: ` + delegate + `, loop: [1, 2, 3]}
handlers: [{name: note, shell: 'echo handled >>{{ dir }}/log'}]`
			a, b := l.begin("a", tasks), l.begin("b", tasks)
			l.must(a.wait(), b.wait())
			l.expect(strconv.Itoa(len(strings.Fields(l.read("lb/log")))), "6")
			l.expect(l.read("a/log")+" "+l.read("b/log"), "handled handled")
		})
	}
}

func TestDelegatedTaskWaitsForItsTurn(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ host, tasks, vars string }{
		"after a task":                 {"a", "\n- {shell: " + untilReleased + ", delegate_to: lb}", "{}"},
		"after a run for the delegate": {"lb", "\n- shell: " + untilReleased, "{}"},
		"after a play that it records": {"a", "\n- {copy: {content: x, dest: '{{ there }}/x'}, delegate_to: lb}\n- shell: " + untilReleased, "hrun_record: true"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b", "lb")
			l.write("host_vars/lb.yml", c.vars)
			l.load()
			first := l.begin(c.host, c.tasks)
			l.awaitBeginning()
			second := l.begin("b", "\n- {shell: 'echo second >>{{ there }}/log', delegate_to: lb}")
			waittest.Until(t, "the second run waits", second.queued.Load)
			l.write("lb/go", "")
			l.must(first.wait(), second.wait())
			l.expect(l.read("lb/log"), "began ended second")
		})
	}
}

func TestLockWaitLimitsTheWaitForATurn(t *testing.T) {
	l := newLab(t, "b", "lb")
	l.options.LockWait = time.Second
	l.begin("lb", "\n- shell: "+untilReleased)
	l.awaitBeginning()
	err := l.begin("b", "\n- {shell: 'echo second >>{{ there }}/log', delegate_to: lb}").wait()
	if _, ok := errors.AsType[*runner.LockedError](err); !ok {
		t.Errorf("the error is %v", err)
	}
	l.expect(l.read("lb/log"), "began")
}

func TestDelegatedWaitHoldsNoLock(t *testing.T) {
	l := newLab(t, "a", "b", "lb")
	first := l.begin("a", `
- shell: echo began >>{{ there }}/log
- {wait_for: {path: '{{ there }}/go', timeout: 100}, delegate_to: lb}`)
	l.awaitBeginning()
	second := l.begin("b", `
- wait_for: {path: '{{ there }}/state/lock', search_regex: process, timeout: 100}
- {command: 'touch {{ there }}/go', delegate_to: lb}`)
	l.must(first.wait(), second.wait())
}

func TestRunsThatDelegateInACircleAllEnd(t *testing.T) {
	t.Parallel()
	for _, n := range []int{2, 3} {
		t.Run(strconv.Itoa(n), func(t *testing.T) {
			l, web := newCrowd(t, n)
			l.options.LockWait = waittest.Limit
			var runs []*backgroundRun
			for i, host := range web {
				runs = append(runs, l.begin(host, fmt.Sprintf(`
- {shell: '%s', timeout: 100}
- {shell: 'echo {{ item }} >>{{ dir }}/log', delegate_to: %s, loop: [x, z]}`, meet(n), web[(i+1)%n])))
			}
			for i, r := range runs {
				l.must(r.wait())
				l.expect(l.read(web[i]+"/log"), "x z")
			}
		})
	}
}
