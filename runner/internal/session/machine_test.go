package session

import (
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

func TestBatchesShareAMachineUnlessAnEditCouldBeLost(t *testing.T) {
	ordered := func(overlaps bool, path string) Probe {
		p := probe(1, "a").as("")
		o := program.Ordering{Overlaps: overlaps}
		for _, file := range effect.Path.Of(path) {
			o.Claims = append(o.Claims, effect.Claim{Resource: file})
		}
		p.Step.SetOrdering(o)
		return p
	}
	edit, free, download := ordered(false, "/a"), ordered(true, ""), ordered(true, "/a")
	guard, withScript := chain(edit), probes(edit)
	guard.Chain[0].Change, withScript.Scripts = tasks.Change{}, scripts("a").Scripts
	look, otherEdit := probes(ordered(false, "")), chain(ordered(false, "/b"))
	for name, c := range map[string]struct {
		a, b  Batch
		share bool
	}{
		"two probes of playbooks":          {look, look, true},
		"a probe and a guard":              {look, guard, true},
		"a probe and one with a script":    {look, withScript, true},
		"a probe and an edit":              {look, otherEdit, false},
		"a probe and a script":             {look, scripts("a"), false},
		"a probe and that of a Go task":    {look, probes(probe(1, "a"), edit), false},
		"two edits":                        {chain(edit), otherEdit, false},
		"an edit and an empty batch":       {otherEdit, Batch{}, true},
		"an edit and a probe ahead":        {otherEdit, probes(free.ahead()), false},
		"an edit and a wait":               {chain(edit), probes(free, edit.ahead()), true},
		"an edit and a command":            {otherEdit, chain(download), true},
		"a command that notifies":          {otherEdit, notifying(chain(free)), false},
		"a command for the same file":      {chain(edit), chain(download), false},
		"a probe of a command's file":      {probes(edit), chain(download), false},
		"a Go task may write any file":     {chain(probe(1, "a")), chain(download), false},
		"but not while it is only probing": {probes(probe(1, "a")), chain(download), true},
	} {
		equal(t, name, []bool{!c.a.use().excludes(c.b.use()), !c.b.use().excludes(c.a.use())}, []bool{c.share, c.share})
	}
}

func TestSessionsWithTheSameLockTakeTurns(t *testing.T) {
	for ids, seconds := range map[string]int{"a a a": 3, "a b c": 1, "- - -": 1} {
		rule(t, "locks "+ids, func(r *trial) {
			var sessions []*Session
			for id := range strings.FieldsSeq(ids) {
				r.Session, r.fake.locks = r.manager.Session(web("")), []reply{{stdout: id}}
				r.SetLock(Lock{Take: true})
				r.given(Batch{})
				sessions = append(sessions, r.Session)
			}
			var running sync.WaitGroup
			for _, s := range sessions {
				running.Go(func() {
					defer s.Close()
					r.equal("error", s.Do(r.ctx, scripts("sleep 1s"), func(Result) {}), nil)
				})
			}
			running.Wait()
			r.wantElapsed(seconds)
		})
	}
}
