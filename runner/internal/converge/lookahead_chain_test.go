package converge_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestCertainStepsOfAFlowJoinAChain(t *testing.T) {
	play(t, []scenario{{
		rule: "scripts and edits do, and tasks in between are guarded",
		work: steps{playbook(edit("a"), inSync("b"), script("c"), edit("d"), inSync("e"))},
		run: func(w *world) {
			w.stage()
			w.expect("early", []bool{w.links["a"].Early, w.links["b"].Early, w.links["c"].Early, w.links["d"].Early}, "[false false true true]")
		},
		trips:   "probe a b d e | apply a, guard b, apply c d, probe b e",
		results: "a changed, b ok, c changed, d changed, e ok",
	}, {
		rule:    "a check has no chains",
		check:   true,
		work:    steps{playbook(edit("a"), script("b"))},
		trips:   "probe a",
		results: "a planned, b planned",
	}, {
		rule:    "a failed link ends it, and the steps before it keep their results",
		work:    steps{playbook(script("a"), script("b"), script("c"))},
		on:      incidents{"apply b": {fails}},
		trips:   "probe a | apply a b",
		results: "a changed, b failed",
		err:     "...b: ...boom",
	}, {
		rule:    "the flow may then ask for the others",
		work:    steps{playbook(script("a"), script("b", ignored), script("c"))},
		on:      incidents{"apply b": {fails}},
		trips:   "probe a | apply a b | apply c",
		results: "a changed, b rescued, c changed",
	}, {
		rule:    "a failed guard ends it, too",
		work:    steps{playbook(script("a"), inSync("b"), script("c"))},
		on:      incidents{"apply a": {sets("b", "other")}},
		trips:   "probe b a | apply a, stale b, probe b c b | apply b | apply c",
		results: "a changed, b changed, c changed",
	}, {
		rule:    "an edit that the host cannot verify is the last link",
		work:    steps{playbook(edit("a"), differs("b", edits("/b", unverifiable)), edit("c"))},
		trips:   "probe a b c | apply a b, probe c | apply c",
		results: "a changed, b changed, c changed",
	}, {
		rule:    "a file follows the creation of its directory",
		work:    steps{playbook(differs("a", edits("/app", isDirectory)), differs("b", edits("/app/b"), expectsOld))},
		on:      incidents{"probe b": {prints("missing")}},
		trips:   "probe a b | apply a b",
		results: "a changed, b changed",
	}, {
		rule:    "files are written as a series if the host can verify them",
		work:    steps{playbook(edit("a", writes("/a")), differs("b", edits("/b", isWide), writes("/b")), differs("c", edits("/c", unverifiable), writes("/c")))},
		run:     inSeries("a"),
		results: "a changed, b changed, c changed",
	}, {
		rule:    "it has at most 64 scripts",
		work:    steps{playbook(numbered("s", 65, script)...)},
		trips:   "probe s1 | apply s1 ... s63 s64 | apply s65",
		results: "...s65 changed",
	}, {
		rule:    "it has up to 16 guards in a row",
		work:    steps{playbook(slices.Concat(steps{script("a")}, numbered("s", 16, inSync), steps{script("b")})...)},
		trips:   "... s16, apply b...",
		results: "...b changed",
	}, {
		rule:    "17 cost more than a round trip",
		work:    steps{playbook(slices.Concat(steps{script("a")}, numbered("s", 17, inSync), steps{script("b")})...)},
		trips:   "... s17 | apply b",
		results: "...b changed",
	}, {
		rule:    "none follows a change that only hrun can verify",
		work:    steps{playbook(edit("a", tries(2)), edit("b"))},
		trips:   "probe a b | apply a, probe b | apply b",
		results: "a changed, b changed",
	}, {
		rule:    "nor does a chain pass such a change",
		work:    steps{playbook(script("a"), differs("b", dryRun), script("c"))},
		trips:   "probe b a | apply a, probe b | apply c",
		results: "a changed, b planned, c changed",
	}, {
		rule:    "it ends after 8 MiB of scripts",
		work:    steps{playbook(script("a", uploads, withStep(func(s *tasks.Step) { s.Do = sh.Script(strings.Repeat(":", 8<<20)) })), script("b"))},
		trips:   "probe a | apply a | apply b",
		results: "a changed, b changed",
	}, {
		rule: "a guard proves nothing for a step that turns out to be different",
		run: driven(func(_ *world, d program.Driver) error {
			err := interpret(d, inSync("b"), inSync("c"))
			_, failed := d.Do(script("a"), func(_ bool, speculate program.Speculate) {
				lookAhead(steps{inSync("b"), inSync("c"), script("d")}, program.Certain, speculate)
			})
			return errors.Join(err, failed, interpret(d, differs("b"), inSync("c", manages("b"))))
		}),
		results: "b ok, c ok, a changed, b changed, c changed, d changed",
	}})
}

func TestOtherStepsWaitUntilTheyAreDue(t *testing.T) {
	var all []scenario
	for name, second := range map[string]*program.Step{
		"one that the flow may not reach":          edit("b", uncertain),
		"one that is neither a script nor an edit": differs("b", func(s *program.Step) { s.Chains = true }),
		"one whose module forbids it":              edit("b", func(s *program.Step) { s.Chains = false }),
		"one with several tries":                   edit("b", tries(2)),
		"one with an upload":                       edit("b", uploads),
		"an edit of the same file":                 differs("b", edits("/etc/a")),
		"an edit of a directory above it":          differs("b", edits("/etc")),
		"an edit of a path below it":               differs("b", edits("/etc/a/b")),
	} {
		all = append(all, scenario{
			rule:    name,
			work:    steps{playbook(edit("a"), second)},
			trips:   "probe a b | apply a, probe b | apply b",
			results: "a changed, b changed",
		})
	}
	play(t, all)
}

func TestEveryChangeOfAChainIsReported(t *testing.T) {
	play(t, []scenario{{
		rule:    "after a lost connection, any script may have run",
		work:    steps{playbook(script("a"), inSync("g"), script("b"), script("c"), script("d"))},
		on:      incidents{"apply c": {disconnects}},
		results: "a changed, b changed, c failed, d failed, host lost",
		err:     "...connection reset",
	}, {
		rule:    "after a cancellation, hrun has seen which have started",
		work:    steps{playbook(script("a"), script("b"), script("c"), script("d"))},
		on:      incidents{"apply c": {isCanceled}},
		results: "a changed, b changed, c failed",
		err:     "context canceled",
	}, {
		rule:    "an edit whose result was lost counts as changed",
		work:    steps{playbook(edit("a"), edit("b"), edit("c"))},
		on:      incidents{"guard b": {both(disconnects, sets("b", "new"))}},
		results: "a changed, b changed, c changed",
	}, {
		rule:    "a dry run is never part of one",
		work:    steps{playbook(edit("a"), edit("b", dryRun))},
		trips:   "probe a b | apply a, probe b",
		results: "a changed, b planned",
	}})
}

// question is a read-only command whose result the flow needs.
func question(title string, options ...option) *program.Step {
	asks := ordered(func(o *program.Ordering) { o.ReadOnlyCommand = true })
	return script(title, append([]option{readOnly, asks, at(title)}, options...)...)
}

func at(place string) option { return func(s *program.Step) { s.Site = &program.Site{Place: place} } }

func TestChainGoesOnAfterAQuestionOnlyWithTheExpectedReply(t *testing.T) {
	play(t, []scenario{{
		rule:    "at first no output is expected",
		work:    steps{playbook(script("a"), question("q"), script("b"))},
		trips:   "probe a | apply a q b",
		results: "a changed, q ok, b changed",
	}, {
		rule:    "another reply ends the chain",
		work:    steps{playbook(question("q"), script("b"))},
		on:      incidents{"apply q": {prints("x")}},
		trips:   "probe q | apply q, probe b | apply b",
		results: "q ok, b changed",
	}, {
		rule:    "so does a failure",
		work:    steps{playbook(question("q"), script("b"))},
		on:      incidents{"apply q": {fails}},
		trips:   "probe q | apply q, probe b",
		results: "q failed",
		err:     "...boom",
	}, {
		rule:    "then the last reply of that task is expected",
		work:    steps{playbook(question("q"), question("r", at("q")), script("b"))},
		on:      incidents{"apply q": {prints("x")}, "apply r": {prints("x")}},
		trips:   "... | apply r b",
		results: "q ok, r ok, b changed",
	}, {
		rule:    "nothing is expected once it has varied",
		work:    steps{playbook(question("q"), question("r", at("q")), question("s", at("q")), script("b"))},
		on:      incidents{"apply q": {prints("x")}},
		trips:   "... | apply s | apply b",
		results: "q ok, r ok, s ok, b changed",
	}, {
		rule:    "nor after a long output",
		work:    steps{playbook(question("q"), question("r", at("q")), script("b"))},
		on:      incidents{"apply q": {prints(strings.Repeat("x", 4097))}},
		trips:   "... | apply r | apply b",
		results: "q ok, r ok, b changed",
	}, {
		rule:    "each hit allows one more guess",
		work:    steps{playbook(numbered("q", 9, question)...)},
		trips:   "probe q1 | apply q1 q2 q3 | apply q4 q5 q6 q7 q8 | apply q9",
		results: "...q9 ok",
	}, {
		rule:    "a miss allows half as many",
		work:    steps{playbook(numbered("q", 4, question)...)},
		on:      incidents{"apply q1": {prints("x")}},
		trips:   "... | apply q2 q3 | apply q4",
		results: "...q4 ok",
	}, {
		rule:    "an expected reply may be a failure, which the flow still gets",
		work:    steps{playbook(question("q", ignored), question("r", at("q"), ignored), script("b"))},
		on:      incidents{"apply q": {exitsSilently}, "apply r": {exitsSilently}},
		trips:   "... | apply r b",
		results: "q rescued, r rescued, b changed",
		shows:   fields{"r.Tries": 1},
	}})
}

// localFile returns the path of a new file on the control node.
func localFile(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "motd.j2")
	overwrite(t, path, "old")
	return path
}

func overwrite(t *testing.T, path, text string) {
	err := os.WriteFile(path, []byte(text), 0o600)
	if err != nil {
		t.Error(err)
	}
}

func TestStepDoesNotJoinAChainThatMayAlterItsSource(t *testing.T) {
	source := localFile(t)
	template := inSync("t", hasSource(source))
	play(t, []scenario{{
		rule:    "it follows the edit of another file",
		work:    steps{playbook(edit("a"), edit("t", hasSource(source)))},
		trips:   "probe a t | apply a t",
		results: "a changed, t changed",
	}, {
		rule:    "it does not follow that of a file with the same name",
		work:    steps{playbook(differs("a", edits("/mnt/motd.j2")), edit("t", hasSource(source)))},
		trips:   "probe a t | apply a, probe t | apply t",
		results: "a changed, t changed",
	}, {
		rule:    "nor a script that may write",
		work:    steps{playbook(script("a"), template, script("b", readOnly))},
		trips:   "probe t a | apply a, probe t | apply b",
		results: "a changed, t ok, b ok",
	}, {
		rule: "among read-only scripts it is guarded, if the host lacks that file",
		work: steps{playbook(script("a", readOnly), template, script("b", readOnly), script("c"))},
		run: func(w *world) {
			w.stage()
			w.expect("absent on the host", w.links["t"].Absence.Paths, []string{source})
		},
		trips:   "probe t a | apply a, guard t, apply b, probe t | apply c",
		results: "a ok, t ok, b ok, c changed",
	}, {
		rule:    "its own change never follows a script",
		work:    steps{playbook(script("a", readOnly), edit("t", hasSource(source)))},
		trips:   "probe t a | apply a, probe t | apply t",
		results: "a ok, t changed",
	}, {
		rule:    "a source that does not exist cannot be watched",
		work:    steps{playbook(script("a", readOnly), inSync("t", hasSource(source+".missing")), script("b", readOnly))},
		trips:   "probe t a | apply a, probe t | apply b",
		results: "a ok, t ok, b ok",
	}, {
		rule:    "if the source changes after all, the later results are discarded, and that is not tried again",
		work:    steps{playbook(script("a", readOnly), template, script("b", readOnly), inSync("u", hasSource(source)), script("c", readOnly))},
		on:      incidents{"apply a": {func(*action) { overwrite(t, source, "longer") }}},
		trips:   "..., apply c, probe t u | apply b, probe u | apply c",
		results: "a ok, t ok, b ok, u ok, c ok",
	}})
}

func exitsSilently(a *action) {
	fails(a)
	a.Stderr = ""
}
