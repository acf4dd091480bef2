package session

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

func TestBatchRunsItsPartsInOrder(t *testing.T) {
	rule(t, "the chain, later probes, and scripts", func(r *trial) {
		b := chain(probe(7, "echo state"))
		b.Chain[0].Change = change("echo changed")
		b.Chain[0].Change.Always = false
		b.Probes, b.Then, b.Scripts = append(b.Probes, probe(8, "")), []Probe{probe(9, "")}, scripts("").Scripts
		r.want(b, "apply 7 changed, probe 7 state, stale 1, probe 8, probe 9, run 0", "dial, 1 echo changed, 1 echo state")
		r.equal("round trips", r.Status().Trips, 1)
	})
	rule(t, "a probe is sent once for each revision and shell", func(r *trial) {
		r.given(probes(probe(1, "old")))
		newer := probe(1, "new")
		r.want(probes(newer), "probe 1", "1 old")
		newer.Revision++
		r.want(probes(newer), "probe 1", "1 new")
		r.Release()
		r.want(probes(newer), "probe 1", "1 closed, 2 new")
	})
	rule(t, "only a fact learns when it was sent", func(r *trial) {
		r.given(Batch{Scripts: []Script{{Purpose: Fact}, {Purpose: Query}, {Purpose: Command}}})
		r.wantSent(1, fmt.Sprintf("hrun_sent=%d.000000000\n", time.Now().Unix()), 1)
	})
	rule(t, "standard error is masked, and standard output is not", func(r *trial) {
		r.cfg.Events.Mask.Add(sh.NewSecret("swordfish"))
		got := r.send(scripts("echo swordfish; warn swordfish; exit 1"))
		r.equal("secrets in "+got, strings.Count(got, "swordfish"), 1)
	})
}

func TestScriptsRunAsTheirUserOrInTheirLogin(t *testing.T) {
	equal(t, "plain", asUser("", nil, "id"), sh.Script("id"))
	equal(t, "with a login", asUser("bob", login("bob"), "id"), wire.Prologue(login("bob"))+"id")
	equal(t, "empty", asUser("", login(""), ""), sh.Script(""))
	rule(t, "probes, changes and scripts alike", func(r *trial) {
		b := chain(probe(1, "a"))
		b.Probes[0].User, b.Chain[0].User, b.Scripts = "ann", "bob", []Script{{User: "cat", Body: ":"}}
		r.given(b)
		for _, user := range []string{"ann", "bob", "cat"} {
			r.wantSent(1, "there is no user "+user, 1)
		}
	})
	rule(t, "a shell is prepared for logins once, when it needs that", func(r *trial) {
		r.given(probes(probe(1, "")))
		r.wantSent(1, "hrun_enter=", 0)
		r.given(Batch{Then: []Probe{probe(2, "").as("")}})
		r.wantSent(1, "hrun_enter=", 1)
		r.given(probes(probe(2, "").as("")))
		r.wantSent(1, "hrun_enter=", 1)
		r.Release()
		r.given(Batch{Scripts: []Script{{Login: login("")}}})
		r.wantSent(2, "hrun_enter=", 1)
	})
}

func TestQuestionsAreAskedOnlyAsTheShellsUser(t *testing.T) {
	inLogin := probe(3, "a").as("bob")
	inLogin.User, inLogin.Step.Probing.Awaits = "bob", true
	equal(t, "questions", questions([]Probe{probe(1, "a"), {ID: 2, Task: wait.Until{}, User: "bob"}, inLogin}), []wire.Probe{
		{Task: 1, Of: task("a")}, {Task: 2, Awaits: true}, {Task: 3, Of: task("a"), Awaits: true, Prologue: wire.Prologue(login("bob"))},
	})
}

func TestLinkReachesTheWireWithAllItsConditions(t *testing.T) {
	b := chain(probe(1, "a").as(""), probe(2, "b").as(""), probe(3, "c"), probe(4, "").as(""), probe(5, "d").as(""))
	b.Chain[0].Reply, b.Chain[0].Early, b.Chain[0].Seen = &program.Reply{Stdout: "expected"}, true, "seen"
	b.Chain[1].Speculative, b.Chain[1].Absence, b.Chain[1].FollowUp = true, &Absence{Paths: []string{"/absent"}}, &FollowUp{Command: "afterwards"}
	b.Chain[2].Change.Always, b.Chain[2].Edit = false, &program.Edit{Path: "/edited"}
	b.Chain[3].Change = tasks.Change{}
	rule(t, "in the program", func(r *trial) {
		r.fake.exitsAt = "_st="
		r.send(b)
		for _, text := range []string{wire.Guard("expected"), wire.Guard("seen"), "-le $_until ] &&", `[ -z "$_miss" ]`, "/absent", "afterwards", "/edited"} {
			r.wantSent(1, text, 1)
		}
		r.wantSent(1, "apply 4", 0)
		for id, tests := range map[int]int{1: 0, 2: 1, 3: 0, 4: 1, 5: 0} { // only after a change, and for a login
			r.wantSent(1, fmt.Sprintf("guard %d'\n_fresh", id), tests)
		}
	})
}

func TestResultFailsUnlessItsOutputCanBeTrusted(t *testing.T) {
	const missing = "sh: 1: awk: not found\n"
	b := Batch{Probes: []Probe{probe(0, ""), probe(1, "").as("")}, Then: []Probe{probe(2, "").as("")}, Scripts: []Script{{Purpose: Fact}, {Purpose: Query}, {Purpose: Rank}}}
	for name, c := range map[string]struct {
		got  wire.Result
		want error
	}{
		"a failed probe":           {wire.Result{Kind: Probed, Task: 1, Status: 2, Stdout: "private", Stderr: missing}, &fault.ScriptError{What: "probe", Status: 2, Stderr: missing}},
		"a failed change":          {wire.Result{Kind: Applied, Status: 1, Stdout: "out"}, &fault.ScriptError{What: "remedy", Status: 1, Stdout: "out"}},
		"a failed script":          {wire.Result{Kind: Ran, Task: 2, Status: 1}, &fault.ScriptError{What: "rank", Status: 1}},
		"a whole fact":             {wire.Result{Kind: Ran}, nil},
		"a cut fact":               {wire.Result{Kind: Ran, Cut: true}, errCut},
		"a cut query":              {wire.Result{Kind: Ran, Task: 1, Cut: true}, errCut},
		"another cut script":       {wire.Result{Kind: Ran, Task: 2, Cut: true}, nil},
		"a cut change":             {wire.Result{Kind: Applied, Cut: true}, nil},
		"a module lacks a program": {wire.Result{Kind: Probed, Task: 1, Stderr: "noise\n" + missing}, &fault.ScriptError{What: "probe", Status: 127, Stderr: missing}},
		"so does a later one":      {wire.Result{Kind: Probed, Task: 2, Stderr: missing}, &fault.ScriptError{What: "probe", Status: 127, Stderr: missing}},
		"a module only warns":      {wire.Result{Kind: Probed, Task: 1, Stderr: "noise\n"}, nil},
		"a change lacks a program": {wire.Result{Kind: Applied, Task: 1, Stderr: missing}, nil},
		"a Go task lacks one":      {wire.Result{Kind: Probed, Stderr: missing}, nil},
	} {
		c.got.Took = time.Second
		got := b.result(c.got)
		equal(t, name, []any{got.Err, got.Cut, got.Took}, []any{c.want, c.got.Cut, time.Second})
	}
}
