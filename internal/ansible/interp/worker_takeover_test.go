package interp_test

import (
	"maps"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/launch"
	"github.com/hrun-dev/hrun/internal/program"
)

func TestTakeoverGetsTheValuesAndErrorsOfTheFirstWorker(t *testing.T) {
	l := newLab(t, "a")
	l.workers = &workers{journal: map[string][][]byte{}}
	l.write("text", "old")
	site := l.tasks(`{debug: {msg: "{{ lookup('file', 'late') }}"}, ignore_errors: true},
  debug: {msg: "{{ lookup('file', 'text') }} {{ 999999999 | random }} {{ now().isoformat() }}"}`)
	before := l.apply(site)
	l.write("text", "new")
	l.write("late", "new")
	l.workers.replays = true
	l.apply(site)
	l.expect(l.results()+" "+l.said("a"), "debug=rescued debug=ok "+before.said("a"))
}

func TestTakeoverRepeatsOnlyHarmlessLookupsThatWereNotRecorded(t *testing.T) {
	l := newLab(t, "a")
	l.workers = &workers{journal: map[string][][]byte{}, replays: true}
	l.write("text", "read")
	l.expect(saidBy(l, `debug: {msg: "{{ lookup('file', 'text') }}"}`), "read")
	l.fails("the journal lacks", l.tasks(`{debug: {msg: "{{ lookup('pipe', 'true') }}"}, ignore_errors: true}`))
}

func TestReplayOfEndPlayDoesNotDependOnTheFasterHost(t *testing.T) {
	l := newLab(t, "a1", "a2")
	for _, strategy := range []string{"linear", "free"} {
		for _, action := range []string{"end_play", "end_batch"} {
			site := l.play("\nstrategy: " + strategy + "\ntasks: [{meta: " + action + ", when: inventory_hostname == 'a1'}, meta: noop, meta: noop, meta: noop]")
			for _, reversed := range []bool{false, true} {
				l.workers = &workers{journal: map[string][][]byte{}}
				l.reversed = reversed
				waits := l.apply(site).waits
				l.workers.replays = true
				l.reversed = !reversed
				again := l.apply(site).waits
				if !maps.Equal(waits, again) || waits["a2"] > 2 {
					t.Errorf("%s, %s, reversed %t: the hosts wait %v times, and in the replay %v times", strategy, action, reversed, waits, again)
				}
			}
		}
	}
}

func TestCommandOfALostWorkerStopsTheHostOnlyIfItsResultIsRead(t *testing.T) {
	l := newLab(t, "a")
	l.onStep = func(_ *program.Step, _ program.Lookahead, o *program.Outcome) error {
		o.Start = time.Time{}
		o.After = launch.Created
		return nil
	}
	l.contains(saidBy(l, "command: echo creates=/x"), "may not have finished")
	l.fails("output are not known", l.tasks("{command: echo creates=/x, register: r, ignore_errors: true}"))
}
