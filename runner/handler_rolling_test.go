package runner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

// rollingSite has a stage for each of its settings. Only the last one restarts in a rolling update.
type rollingSite struct {
	twoStageSite
	timed        bool   // the restart goes by time
	middle       string // the restart in the stage of "schema": "", "notified" or "flushed in YAML"
	afterAResult bool   // the last stage
}

func newRollingSite(t *testing.T) rollingSite {
	return rollingSite{twoStageSite: newTwoStageSite(t, nil, nil)}
}

func (s rollingSite) restart(h *recipes.Host) *recipes.Handler {
	if s.timed {
		return s.timedRestart(h)
	}
	return s.service.restart(h)
}

func (s rollingSite) build(p *recipes.Play) error {
	hosts := p.Inventory.Hosts()
	var middle recipes.Step
	p.Stage("conf", hosts, asRole(func(h *recipes.Host) {
		s.set(h, "conf").Notify(s.restart(h))
		playbook.Task(h, "meta: flush_handlers")
	}))
	p.Stage("schema", hosts, asRole(func(h *recipes.Host) {
		schema := s.set(h, "schema").Notify(s.migrate(h))
		if s.middle != "" {
			schema.Notify(s.restart(h))
		}
		middle = s.failIfBroken(h, "middle")
		if s.middle == "flushed in YAML" {
			playbook.Task(h, "meta: flush_handlers")
		}
	}))
	if s.afterAResult {
		_, known := p.Result(middle)
		if !known {
			return nil
		}
	}
	p.Stage("code", hosts, asRole(func(h *recipes.Host) {
		s.set(h, "code").Notify(s.migrate(h), s.withDrain(s.restart(h)))
		s.failIfBroken(h, "end")
	}))
	return nil
}

// The first stage uses up the restart's marker. The pending migration then runs in the second, before its cause.
func TestEarlyScriptIsFollowedByItsRollingRestart(t *testing.T) {
	t.Parallel()
	const rest = "migrate drain restart undrain"
	for _, middle := range []string{"", "notified", "flushed in YAML"} {
		for _, way := range []string{"at once", "by a plan", "after a failure", "with a failure", "after a result"} {
			t.Run(middle+"/"+way, func(t *testing.T) {
				t.Parallel()
				s := newRollingSite(t)
				s.middle = middle
				s.afterAResult = way == "after a result"
				s.expectRunOf(s.build, "code", "end", "")
				switch way {
				case "at once":
					s.expectRunOf(s.build, "conf", "", "restart "+rest)
				case "by a plan":
					s.versions["conf"]++
					s.l.write("a", "broken", "")
					s.l.viaFile(runner.Options{}, s.build)
					s.l.expectText(strings.Join(strings.Fields(s.l.read("a", "log")), " "), "restart "+rest)
				case "with a failure":
					s.expectRunOf(s.build, "conf", "end", "restart migrate")
					s.expectRunOf(s.build, "", "", "drain restart undrain")
				default:
					s.expectRunOf(s.build, "conf", "middle", "restart")
					s.expectRunOf(s.build, "", "", rest)
				}
				s.l.expectNothingPending()
			})
		}
	}
}

func TestPendingRollingRestartKeepsItsDrainAfterAnEarlyScript(t *testing.T) {
	t.Parallel()
	for _, timed := range []bool{false, true} {
		for _, middle := range []string{"notified", "flushed in YAML"} {
			t.Run(fmt.Sprintf("timed %t/%s", timed, middle), func(t *testing.T) {
				t.Parallel()
				s := newRollingSite(t)
				s.timed = timed
				s.middle = middle
				s.expectRunOf(s.build, "code", "end", "")
				s.expectRunOf(s.build, "", "", "migrate drain restart undrain")
				s.l.expectNothingPending()
			})
		}
	}
}

func TestRestartThatThisRunHasNotifiedDoesNotWaitForARollingUpdate(t *testing.T) {
	t.Parallel()
	s := newRollingSite(t)
	s.middle = "notified"
	s.expectRunOf(s.build, "code", "end", "")
	s.expectRunOf(s.build, "schema", "", "migrate restart")
	s.l.expectNothingPending()
}

// The flush has to restart, and keeps the marker for the pending migration. The end of that stage need not.
func TestEarlyRestartIsNotRepeatedBeforeItsRollingUpdate(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(s twoStageSite, h *recipes.Host) {
			s.set(h, "conf").Notify(s.restart(h))
			h.Flush()
		},
		func(s twoStageSite, h *recipes.Host) { s.set(h, "code").Notify(s.migrate(h), s.rollingRestart(h)) })
	s.expectRun("code", "end", "")
	s.expectRun("conf", "", "restart migrate drain restart undrain")
}

func TestFlushInYAMLLeavesAPendingRestartToItsRollingUpdate(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t, restartAtAFlush, func(s twoStageSite, h *recipes.Host) { s.set(h, "code").Notify(s.rollingRestart(h)) })
	s.expectRun("code", "end", "")
	s.expectRun("", "", "drain restart undrain")
}

func TestPendingRestartRunsInTheNextVersionOfItsStage(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t, nil, nil)
	site := func(version string, restart func(*recipes.Host) *recipes.Handler) recipe {
		return func(p *recipes.Play) error {
			var end recipes.Step
			p.Stage("deploy "+version, p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
				h.Task(s.l.word("a", "release-"+version, "1")).Notify(restart(h))
				end = s.failIfBroken(h, "end")
			}))
			if _, known := p.Result(end); known {
				p.Stage("report", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { s.failIfBroken(h, "report") }))
			}
			return nil
		}
	}
	s.expectRunOf(site("1", s.rollingRestart), "", "end", "")
	s.l.write("a", "release-2", "1\n")
	s.expectRunOf(site("2", s.restart), "", "", "restart")
	s.l.expectNothingPending()
}
