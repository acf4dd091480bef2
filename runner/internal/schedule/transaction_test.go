package schedule

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type (
	begin  struct{ task }
	commit struct{ task }
)

func (begin) Interrupted() string { return "interrupted" }
func (commit) Commits()           {}

func (begin) Rollback(run func(sh.Script) []program.Answer) (outcome string) {
	for _, a := range run("rollback") {
		outcome += fmt.Sprintf("[%s %q %v]", a.Host, a.Printed, a.Err)
	}
	return outcome
}

func TestTransactionRollsBackIfTheRunStopsBeforeItsCommit(t *testing.T) {
	transacting := func(name string, test func(*trial)) {
		rule(t, name, func(r *trial) {
			r.MaxFail = recipes.Hosts(0)
			r.stage("x", "d")
			r.stageOf("begin", "ab", func(h *recipes.Host) { h.Do(begin{task{"begin"}}) })
			r.stage("verify", "c")
			r.stageOf("commit", "ab", func(h *recipes.Host) { h.Do(commit{task{"commit"}}) })
			r.stage("y", "d")
			test(r)
			r.equal("pinned at the end", r.hosts["a"].pinned || r.hosts["b"].pinned, false)
		})
	}
	const verified = "d:x | a:begin b:begin | c:verify"
	transacting("its hosts keep their shells while it is open", func(r *trial) {
		var pinned []bool
		r.on("c", after("verify", func() { pinned = []bool{r.hosts["a"].pinned, r.hosts["b"].pinned, r.hosts["c"].pinned} }))
		r.want(verified+" | a:commit b:commit | d:y", "")
		r.equal("pinned", pinned, []bool{true, true, false})
		r.wantWarnings()
	})
	transacting("the answer of each host is reported", func(r *trial) {
		r.on("c", fails("verify"))
		r.on("b", fails("rollback"))
		r.want(verified+" | a:rollback b:rollback", "a stopped in commit, b stopped in commit, c failed, d stopped in y")
		r.wantWarnings(`[a "output" <nil>][b "output" rollback has failed]`)
	})
	transacting("so is a host that is gone", func(r *trial) {
		r.on("c", fails("verify"), after("verify", func() { r.on("b", down) }))
		r.run()
		r.wantWarnings(`[a "output" <nil>][b "" b: no route]`)
	})
	transacting("a canceled run does not wait for it", func(r *trial) {
		r.MaxFail = recipes.Size{}
		r.on("c", after("verify", r.cancel))
		r.want(verified, "c canceled")
		r.wantWarnings("interrupted")
	})
	transacting("nor for its end", func(r *trial) {
		r.on("c", fails("verify"))
		r.on("a", after("rollback", r.cancel))
		r.run()
		r.wantWarnings("interrupted")
	})
	for name, setUp := range map[string]func(*trial){
		"not after a failure before it":  func(r *trial) { r.on("d", fails("x")) },
		"not if canceled before it":      func(r *trial) { r.MaxFail = recipes.Size{}; r.on("d", after("x", r.cancel)) },
		"not once the commit has begun":  func(r *trial) { r.on("a", fails("commit")) },
		"not after a failure later on":   func(r *trial) { r.on("d", fails("y")) },
		"not after a failure in a check": func(r *trial) { r.config.Check = true; r.on("c", down) },
	} {
		transacting(name, func(r *trial) {
			setUp(r)
			r.run()
			r.equal("rolled back", strings.Contains(r.timeline(false), "rollback"), false)
			r.wantWarnings()
		})
	}
}
