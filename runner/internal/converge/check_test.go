package converge_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// reads declares that a task only reads resources.
func reads(resources []effect.Resource, traits effect.Trait) option {
	return declares(effect.With(effect.Effects{Reads: resources}, traits))
}

func TestCheckPlansFromWhatEarlierChangesWillLeave(t *testing.T) {
	play(t, []scenario{{
		rule:    "it only probes",
		check:   true,
		work:    steps{differs("a"), inSync("b"), script("c")},
		trips:   "probe a b c",
		results: "a planned, b ok, c planned",
		shows:   fields{"web1.Planned": 2, "a.Opaque": false, "c.Opaque": true},
	}, {
		rule:    "a task whose work will be done is ok",
		check:   true,
		work:    steps{differs("a"), differs("b", manages("a"))},
		results: "a planned, b ok",
	}, {
		rule:    "one that will no longer be in sync is planned",
		check:   true,
		work:    steps{differs("a"), inSync("b", manages("a"))},
		results: "a planned, b planned",
		shows:   fields{"b.Steps.0.Was": "new"},
	}, {
		rule:    "the forecast lasts across stages",
		check:   true,
		work:    steps{differs("a")},
		run:     thenStage(inSync("b", manages("a"))),
		results: "a planned, b planned",
	}, {
		rule:    "a task waits for a change whose result is not known",
		check:   true,
		work:    steps{differs("a", unmodeled), inSync("b", manages("a")), inSync("c")},
		results: "a planned, b waiting, c ok",
		shows:   fields{"b.Err": "it depends on the earlier change of a", "web1.Waiting": 1},
	}, {
		rule:    "a task without a model waits for any change of what it reads",
		check:   true,
		work:    steps{differs("a"), inSync("b", manages("a"), unmodeled)},
		results: "a planned, b waiting",
	}, {
		rule:    "a script runs in any case",
		check:   true,
		work:    steps{differs("a"), script("b", declares(only("a")))},
		results: "a planned, b planned",
	}, {
		rule:    "one with creates or removes does not",
		check:   true,
		work:    steps{differs("a"), script("b", declares(only("a")), guarded)},
		results: "a planned, b waiting",
	}, {
		rule:    "hidden content is kept out of later diffs",
		check:   true,
		work:    steps{differs("a", hasContent, hidden), inSync("b", manages("a"))},
		results: "a planned, b waiting",
	}, {
		rule:    "other hidden changes are predicted",
		check:   true,
		work:    steps{differs("a", hidden), inSync("b", manages("a"))},
		results: "a planned, b planned",
	}, {
		rule:    "a dry run leaves nothing",
		check:   true,
		work:    steps{differs("a", dryRun, previewed), inSync("b", manages("a"))},
		trips:   "probe a b",
		results: "a planned, b ok",
	}, {
		rule:    "a task that is in sync for lack of something waits for a script",
		check:   true,
		work:    steps{differs("a"), inSync("b", tentative), script("c"), inSync("d", tentative)},
		results: "a planned, b ok, c planned, d waiting",
		shows:   fields{"d.Err": "it may depend on the earlier change of c"},
	}, {
		rule:    "if it declares nothing, it waits for any change",
		check:   true,
		work:    steps{differs("a"), inSync("b", tentative, reads(effect.Undeclared.Of("b"), 0))},
		results: "a planned, b waiting",
	}, {
		rule:    "a task that misses something waits for a script",
		check:   true,
		work:    steps{script("a"), differs("b", reads(setting.Of("b"), effect.Missing))},
		results: "a planned, b waiting",
	}, {
		rule:    "that does not hold for a script that may change nothing",
		check:   true,
		work:    steps{script("a", func(s *program.Step) { s.Undecided = true }), differs("b", reads(setting.Of("b"), effect.Missing))},
		results: "a planned, b planned provisionally",
	}, {
		rule:    "a task waits for a package that may do its work",
		check:   true,
		work:    steps{differs("a", declares(effect.Manages(effect.Package.Of("nginx")))), differs("b", reads(effect.User.Of("www"), effect.Preempted))},
		results: "a planned, b waiting",
	}, {
		rule:  "all work of a host that does not exist yet waits",
		check: true,
		work:  steps{block(program.Block{Body: steps{differs("a")}}), handler("h")},
		run: func(w *world) {
			w.host("web1").MarkAbsent("create")
			w.stage()
		},
		trips:   "none",
		results: "a waiting, h waiting",
	}, {
		rule:    "the content of a terse task is kept out of later diffs, too",
		check:   true,
		work:    steps{differs("a", hasContent, func(s *program.Step) { s.Terse = true }), inSync("b", manages("a"))},
		results: "a planned, b waiting",
	}, {
		rule:    "a task that waits does not make its result known",
		check:   true,
		work:    steps{differs("a", unmodeled), differs("b", manages("a")), differs("c", manages("a"))},
		results: "a planned, b waiting, c waiting",
	}, {
		rule:    "nor does one that was built from output which may change",
		check:   true,
		work:    steps{differs("x"), deferred("a", "web1"), inSync("b", manages("a"))},
		on:      incidents{"run token": {prints("1")}},
		results: "x planned, a planned provisionally, b waiting",
	}})
}

func guarded(s *program.Step) { s.Guarded = true }

func TestCheckFailsOnlyForWhatNoPlannedChangeMayFix(t *testing.T) {
	play(t, []scenario{{
		rule:    "an error before any change fails",
		check:   true,
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"probe a": {prints("missing")}},
		results: "a failed, b skipped",
		err:     "...missing",
	}, {
		rule:    "after a change it waits, and is not shown",
		check:   true,
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"probe b": {fails}},
		results: "a planned, b waiting",
		shows:   fields{"b.Err": "it may depend on the earlier change of a", "b.Stderr": ""},
	}, {
		rule:    "it fails if the model shows that the change is no fix",
		check:   true,
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"probe b": {prints("missing")}},
		results: "a planned, b failed",
		err:     "...missing",
	}, {
		rule:    "a script may fix even that, and is named as the likely fix",
		check:   true,
		work:    steps{script("a"), differs("x"), differs("b"), differs("c", manages("b"))},
		on:      incidents{"probe b": {prints("missing")}},
		results: "a planned, x planned provisionally, b waiting, c waiting",
		shows:   fields{"b.Err": "...change of a"},
	}, {
		rule:    "a final error fails",
		check:   true,
		work:    steps{script("a"), differs("b")},
		on:      incidents{"probe b": {prints("hopeless")}},
		results: "a planned, b failed provisionally",
		err:     "...hopeless",
	}, {
		rule:    "it waits if it is about a state that will be replaced",
		check:   true,
		work:    steps{differs("a", unmodeled), differs("b", manages("a"))},
		on:      incidents{"probe b": {prints("hopeless")}},
		results: "a planned, b waiting",
	}, {
		rule:    "only a model can tell that",
		check:   true,
		work:    steps{differs("a"), differs("b", manages("a"), unmodeled)},
		on:      incidents{"probe b": {prints("hopeless")}},
		results: "a planned, b failed",
		err:     "...hopeless",
	}, {
		rule:    "a change of another host in an earlier stage may be the fix",
		check:   true,
		hosts:   "web2",
		work:    steps{differs("a")},
		on:      incidents{"probe b": {fails}},
		run:     thenStage(differs("b")),
		results: "web1: b waiting; web2: a planned",
		shows:   fields{"b.Err": "...change of a on web2"},
	}, {
		rule:    "no change fixes a panic",
		check:   true,
		work:    steps{differs("a", unmodeled), differs("b", manages("a"))},
		on:      incidents{"probe b": {prints("panic")}},
		results: "a planned, b failed",
		err:     "...a bug...",
	}})
}

func TestCheckPreviewsChanges(t *testing.T) {
	play(t, []scenario{{
		rule:    "all previews share a round trip",
		check:   true,
		work:    steps{differs("a", previewed), differs("b", previewed)},
		on:      incidents{"run preview": {prints("one\n"), prints("two\n")}},
		trips:   "probe a b | run preview preview",
		results: "a planned, b planned",
		shows:   fields{"a.Steps.0.Expect": "one", "b.Steps.0.Expect": "two"},
	}, {
		rule:    "an apply has none",
		work:    steps{differs("a", previewed)},
		trips:   "probe a | apply a",
		results: "a changed",
	}, {
		rule:    "a task that is planned again is previewed again",
		check:   true,
		work:    steps{differs("a"), differs("b", manages("a"), wants("newer"), previewed)},
		on:      incidents{"run preview": {fails, prints("fine")}},
		results: "a planned, b planned",
		shows:   fields{"b.Steps.0.Expect": "fine"},
	}, {
		rule:    "a preview may reject the change",
		check:   true,
		work:    steps{differs("a", previewed)},
		on:      incidents{"run preview": {both(fails, prints("line 3"))}},
		results: "a failed",
		err:     "...boom",
		shows:   fields{"a.Stdout": "line 3"},
	}, {
		rule:    "after another change, the task then waits",
		check:   true,
		work:    steps{differs("a"), differs("b", previewed)},
		on:      incidents{"run preview": {fails}},
		results: "a planned, b waiting",
	}, {
		rule:    "a preview that hangs fails its task even then",
		check:   true,
		work:    steps{differs("a"), differs("b", previewed)},
		on:      incidents{"run preview": {hangs}},
		results: "b failed, a skipped",
		err:     "...1m...",
		took:    time.Minute,
	}})
}

func managesFile(path string) option { return declares(effect.Manages(effect.Path.Of(path))) }

func TestCheckReadsTheFilesThatItsForecastNeeds(t *testing.T) {
	play(t, []scenario{{
		rule:    "one round trip reads those of all tasks",
		check:   true,
		work:    steps{differs("a", managesFile("/etc/a")), differs("b", managesFile("/opt/b")), inSync("c", managesFile("/etc/a"))},
		trips:   "probe a b c | read",
		results: "a planned, b planned, c waiting",
	}, {
		rule:    "after a lost connection they are read again, but the task's result stays unknown",
		check:   true,
		work:    steps{differs("a", managesFile("/etc/a"))},
		on:      incidents{"read": {disconnects}},
		trips:   "probe a | read | probe a | read",
		results: "a waiting",
	}, {
		rule:    "after a timeout they are not read again",
		check:   true,
		work:    steps{differs("a", managesFile("/etc/a"))},
		on:      incidents{"read": {hangs}},
		trips:   "probe a | read | probe a",
		results: "a waiting",
		took:    time.Minute,
	}, {
		rule:    "content in a private directory is private",
		check:   true,
		work:    steps{differs("a", hasContent, managesFile("/key/a")), differs("b", hasContent, managesFile("/etc/b"))},
		on:      incidents{"read": {prints("is 41c0 0 2 1:1 0 0 root:root\n/key\nis 41ed 0 2 1:2 0 0 root:root\n/etc\n")}},
		results: "a planned, b planned",
		shows:   fields{"a.Steps.0.Private": true, "b.Steps.0.Private": false},
	}})
}

func TestCheckForDriftDoesNotRefreshPackageLists(t *testing.T) {
	refresh := script("refresh", finds(pkglists.Old), declares(effect.Manages(effect.PackageLists.All())))
	latest := inSync("latest", previewed, reads(slices.Concat(effect.PackageLists.All(), effect.Package.Of("ssl")), 0))
	play(t, []scenario{{
		rule:    "another check plans the refresh",
		check:   true,
		work:    steps{refresh},
		results: "refresh planned",
	}, {
		rule:    "an apply no longer calls the lists old",
		work:    steps{refresh},
		results: "refresh changed",
		shows:   fields{"refresh.Found": ""},
	}, {
		rule:    "an upgrade is found with a copy of new lists",
		check:   true,
		config:  converge.Config{DriftOnly: true},
		work:    steps{refresh, latest},
		on:      incidents{"read": {prints("outdated")}},
		trips:   "probe refresh latest | read",
		results: "refresh ok, latest planned",
		shows:   fields{"latest.Found": pkglists.New},
	}, {
		rule:    "without an upgrade the task is ok",
		check:   true,
		config:  converge.Config{DriftOnly: true},
		work:    steps{refresh, latest, inSync("other")},
		on:      incidents{"read": {prints("old")}},
		trips:   "probe refresh latest other | read",
		results: "refresh ok, latest ok, other ok",
		shows:   fields{"latest.Found": "", "web1.Unchecked": 0},
	}, {
		rule:    "without new lists it is not checked",
		check:   true,
		config:  converge.Config{DriftOnly: true},
		work:    steps{refresh, latest},
		on:      incidents{"read": {fails}},
		results: "refresh ok, latest ok",
		shows:   fields{"latest.Unchecked": true, "web1.Unchecked": 1},
	}, {
		rule:    "lists that a run would not refresh are used as they are",
		check:   true,
		config:  converge.Config{DriftOnly: true},
		work:    steps{latest},
		trips:   "probe latest",
		results: "latest ok",
	}, {
		rule:    "an error waits for the refresh only if the task reads the lists",
		check:   true,
		config:  converge.Config{DriftOnly: true},
		work:    steps{refresh, latest, inSync("other")},
		on:      incidents{"probe latest": {prints("missing")}, "probe other": {prints("missing")}},
		results: "refresh ok, latest waiting, other failed",
		err:     "...other: something is missing",
	}, {
		rule:    "a task may find the lists old itself, and each probe gets new ones only once",
		check:   true,
		config:  converge.Config{DriftOnly: true},
		work:    steps{inSync("a", manages("latest"), finds(pkglists.Old), declares(*taskOf(latest).effects)), latest},
		on:      incidents{"read": {prints("old")}},
		trips:   "probe a latest | read",
		results: "a ok, latest ok",
	}, {
		rule:    "one that cannot judge without lists is not checked",
		check:   true,
		config:  converge.Config{DriftOnly: true},
		work:    steps{differs("a", finds(pkglists.Unknown)), playbook(differs("b", finds(pkglists.Unknown)))},
		results: "a ok, b ok",
		shows:   fields{"web1.Unchecked": 2},
	}, {
		rule:    "without a refresh an error fails",
		check:   true,
		config:  converge.Config{DriftOnly: true},
		work:    steps{latest},
		on:      incidents{"probe latest": {prints("missing")}},
		results: "latest failed",
		err:     "...missing",
	}})
}

func TestCallerIsToldWhatACheckPlans(t *testing.T) {
	play(t, []scenario{{
		rule:  "it learns of all but dry runs and hrun's own records",
		check: true,
		work: steps{
			inSync("a"), differs("b"), differs("dry", dryRun), inSync("own", housekeeping),
			inSync("c", manages("b"), unmodeled), script("d"), inSync("e"),
		},
		run: func(w *world) {
			type state struct{ inSync, waiting, exact, provisional bool }
			got := map[string]state{}
			w.ctx = program.WithBuild(w.ctx, func(b *program.Build) {
				b.OnPlanned = func(p program.Planned) { got[p.Step.Title] = state{p.InSync, p.Waiting, p.Exact, p.Provisional} }
			})
			w.stage()
			w.expect("planned", got, map[string]state{
				"a": {inSync: true}, "b": {exact: true}, "c": {waiting: true}, "d": {}, "e": {inSync: true, provisional: true},
			})
		},
		results: "a ok, b planned, dry planned, own ok, c waiting, d planned, e ok provisionally",
	}})
}
