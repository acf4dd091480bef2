package session

import (
	"testing"
	"time"
)

func TestTaskOfAPlaybookSeesANewLogin(t *testing.T) {
	look, usermod := probe(1, "look").as(""), probe(2, "usermod").as("")
	thenLook := func(b Batch) Batch {
		b.Then = []Probe{look}
		return b
	}
	rule(t, "the login is tested only once the run has changed something", func(r *trial) {
		r.want(probes(look), "probe 1", "dial, 1 watch, 1 look")
		r.want(chain(probe(3, "edit").as("")), "apply 3, stale 1", "1 edit")
		r.want(probes(look), "probe 1", "1 fresh, 1 look")
	})
	rule(t, "an outdated shell is replaced, and is not killed", func(r *trial) {
		r.SetLock(Lock{Take: true})
		r.given(chain(usermod))
		r.want(scripts("no login"), "run 0", "1 no login")
		r.want(probes(look), "probe 1", "1 outdated, 2 lock, 2 watch, 2 look")
		r.wantSent(2, "_end '", 0)
		r.equal("round trips", r.Status().Trips, 4)
	})
	rule(t, "but not just to probe ahead", func(r *trial) {
		r.given(chain(usermod))
		r.want(probes(look.ahead()), "", "1 outdated")
		r.want(Batch{Probes: []Probe{look.ahead()}, Scripts: scripts("a").Scripts}, "probe 1, run 0", "2 watch, 2 look, 2 a")
	})
	for name, b := range map[string]Batch{"a login": probes(probe(1, "").as("")), "a later login": {Watch: true}} {
		rule(t, "a shell that has made changes without watching is replaced for "+name, func(r *trial) {
			r.given(chain(probe(3, "edit")))
			r.want(scripts("no login"), "run 0", "1 no login")
			r.send(b)
			r.wantLog("2 watch")
		})
	}
	rule(t, "probes after a change to the login are void", func(r *trial) {
		r.want(thenLook(chain(usermod)), "apply 2, stale 1", "dial, 1 watch, 1 usermod, 1 outdated, 1 look")
		r.want(scripts("no login"), "run 0", "1 no login")
		r.want(probes(look), "probe 1", "2 watch, 2 look")
	})
	rule(t, "a test after a chain holds for a moment", func(r *trial) {
		r.given(thenLook(chain(probe(3, "edit").as(""))))
		time.Sleep(100 * time.Millisecond)
		r.want(probes(look), "probe 1", "1 look")
		time.Sleep(time.Millisecond)
		r.want(probes(look), "probe 1", "1 fresh, 1 look")
	})
	rule(t, "and only until the next chain", func(r *trial) {
		r.given(thenLook(chain(probe(3, "edit").as(""))))
		r.given(thenLook(chain(probe(4, "edit"))))
		r.want(probes(look), "probe 1", "1 fresh, 1 look")
	})
	rule(t, "if sudo refuses the new shell, the host is not lost", func(r *trial) {
		r.given(chain(usermod))
		r.fake.shellErrors = []error{errRefused}
		r.want(chain(look), "unreachable: "+errRefused.Error(), "1 outdated")
		r.equal("unsent, open", []bool{Unsent(r.err), r.Status().Open}, []bool{false, false})
	})
	rule(t, "if it is lost, the chain counts as unsent", func(r *trial) {
		r.given(chain(usermod))
		r.fake.shellErrors = []error{errDown, errDown}
		r.equal("results", r.send(chain(look)), gone+": no route")
		r.equal("unsent", Unsent(r.err), true)
	})
}

func TestWatchingStartsAfterTheAnswerIfNothingCanChangeMeanwhile(t *testing.T) {
	awaiting := probe(1, "a").as("")
	awaiting.Step.Probing.Awaits = true
	for name, c := range map[string]struct {
		batch Batch
		setUp func(*Manager)
		log   string
	}{
		"only probes":      {probes(probe(1, "a")), func(*Manager) {}, "dial, 1 a, 1 watch"},
		"a chain":          {chain(probe(1, "a")), func(*Manager) {}, "dial, 1 watch, 1 a"},
		"a probe waits":    {probes(awaiting), func(*Manager) {}, "dial, 1 watch, 1 a"},
		"another session":  {probes(probe(1, "a")), func(m *Manager) { m.Session(web("")) }, "dial, 1 watch, 1 a"},
		"an earlier chain": {probes(probe(1, "a")), func(m *Manager) { m.chains.Add(1) }, "dial, 1 watch, 1 a"},
	} {
		rule(t, name, func(r *trial) {
			c.setUp(r.manager)
			c.batch.Watch = true
			r.send(c.batch)
			r.send(Batch{Watch: true})
			r.wantLog(c.log)
		})
	}
}
