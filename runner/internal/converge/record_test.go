package converge_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

func recorded() *hostrecord.Options {
	return &hostrecord.Options{Always: true, Root: "/project", Run: hostrecord.Run{ID: "now"}}
}

// logs runs the stage, and expects what the host is told to record. A field of "a" is one of the
// [hostrecord.Change] of task a; it is "missing" if that is not recorded.
func logs(want fields) func(*world) {
	return func(w *world) {
		w.stage()
		for path, value := range want {
			names := strings.Split(path, ".")
			w.expect(path, fieldOf(reflect.ValueOf(w.links[names[0]].Record), append([]string{"change"}, names[1:]...)), value)
		}
	}
}

// isEdited answers with a record in which someone has removed /app since the run "then" created it.
func isEdited(a *action) {
	a.Stdout = "record /r\n==> 000001.index <==\nrun\tthen\t0\tshop\tann\t-\t-\tsite.yml\t.\n" +
		"path\t0\tMake it\t-\tc\tdirectory\t755\t0\t0\t0\t0\t-\t/app\t-\t.\n\n==> present <==\nabsent /app\n"
}

func TestHostRecordCostsNoRoundTripAndChangesNoResult(t *testing.T) {
	expires := func(want bool) func(*world) {
		return func(w *world) {
			w.stage()
			removes := func(s session.Script) bool { return s.Body != program.ListRecords && s.Body != hostrecord.ReadPresent }
			w.expect("drops expired copies", slices.ContainsFunc(w.sessions[0].batches[0].Scripts, removes), want)
		}
	}
	play(t, []scenario{{
		rule:    "it is read once in each account",
		config:  converge.Config{HostRecord: recorded()},
		work:    steps{playbook(inSync("a"), inSync("b", asRoot), inSync("a"))},
		run:     expires(true),
		trips:   "probe a, record | root: probe b, record | probe a",
		results: "a ok, b ok, a ok",
	}, {
		rule:   "it is read again after the lock was given up",
		config: converge.Config{HostRecord: recorded()},
		work:   steps{inSync("a")},
		run: func(w *world) {
			w.stage()
			w.fleet.ReleaseAll()
			w.stage()
		},
		trips:   "probe a, record | probe a, record",
		results: "a ok, a ok",
	}, {
		rule:   "a host without one only drops its expired copies",
		config: converge.Config{HostRecord: &hostrecord.Options{}},
		work:   steps{script("a")},
		run: func(w *world) {
			expires(true)(w)
			w.expect("entry", w.links["a"].Record, nil)
		},
		trips:   "probe a | apply a",
		results: "a changed",
	}, {
		rule:    "a check drops none",
		check:   true,
		config:  converge.Config{HostRecord: recorded()},
		work:    steps{inSync("a")},
		run:     expires(false),
		results: "a ok",
	}, {
		rule:    "nor does it without a record",
		check:   true,
		work:    steps{inSync("a")},
		run:     expires(false),
		results: "a ok",
	}, {
		rule:    "one that cannot be read gets a single warning",
		config:  converge.Config{HostRecord: recorded()},
		work:    steps{playbook(script("a"), inSync("b", asRoot))},
		on:      incidents{"record": {fails, prints("nonsense")}},
		results: "a changed, b ok",
		warns:   "web1: the host record cannot be read: boom",
	}, {
		rule:    "so does one that is too large",
		config:  converge.Config{HostRecord: recorded()},
		work:    steps{inSync("a")},
		on:      incidents{"record": {func(a *action) { a.Cut = true }}},
		results: "a ok",
		warns:   "...it is too large...",
	}, {
		rule:    "so does a damaged one",
		config:  converge.Config{HostRecord: recorded()},
		work:    steps{inSync("a")},
		on:      incidents{"record": {prints("record /r\n==> 000001.index <==\npath\tx\t.\n")}},
		results: "a ok",
		warns:   "...in /r is damaged...",
	}, {
		rule:   "so does one that cannot be written",
		config: converge.Config{HostRecord: recorded()},
		work:   steps{script("a")},
		run: func(w *world) {
			w.stage()
			w.sessions[0].batches[1].Record.Failed("disk full")
		},
		results: "a changed",
		warns:   "...cannot be undone in full: disk full",
	}})
}

func TestHostRecordSaysWhatEachChangeWas(t *testing.T) {
	play(t, []scenario{{
		rule:    "it names the task, its owner and its place in the project",
		config:  converge.Config{HostRecord: recorded()},
		work:    steps{script("a", at("/project/site.yml:3")), script("b", at("/roles/x.yml:1"), delegatedTo("lb"))},
		run:     logs(fields{"a.Task": "a", "a.Place": "site.yml:3", "b.Place": "/roles/x.yml:1", "b.Host": "web1", "a.Final": false}),
		results: "a changed, b changed",
	}, {
		rule:   "guards, housekeeping and harmless scripts are left out",
		config: converge.Config{HostRecord: recorded()},
		work:   steps{script("a"), inSync("b", managesFile("/b")), script("c", housekeeping), script("d", harmless)},
		run: func(w *world) {
			logs(fields{"a.Task": "a", "b.Task": "missing", "c.Task": "missing", "d.Task": "missing"})(w)
			w.expect("run", w.sessions[0].batches[1].Record.Run.ID, "now")
		},
		results: "a changed, b ok, c ok, d changed",
	}, {
		rule:   "it says which markers a change writes and settles",
		config: converge.Config{HostRecord: recorded()},
		work:   steps{script("a", notifies("h"), triggers("b")), script("b", conditional), handler("h")},
		run: logs(fields{
			"a.Notifies.0.File": "to-h", "a.Handler": false, "h.Handler": true, "h.Handles": "[to-h]", "b.Handles": "[to-condition+of+b]",
		}),
		results: "a changed, b changed, h changed",
	}, {
		rule:    "the steps of a flow inherit that they are not to be undone",
		config:  converge.Config{HostRecord: recorded()},
		work:    steps{module(script("a", inOwnShell), func(s *program.Step) { s.Final = true })},
		run:     logs(fields{"a.Final": true, "a.Account": "app"}),
		results: "a changed",
	}, {
		rule:   "whatever may hold a secret is sensitive",
		config: converge.Config{HostRecord: recorded()},
		work: steps{playbook(
			script("plain"), script("hidden", hidden), script("terse", func(s *program.Step) { s.Terse = true }),
			script("upload", uploads), script("secret", hasSecret("hunter2")), script("hunter2"),
			script("was", withStep(func(s *tasks.Step) { s.Was = "hunter2" })),
			script("private", withStep(func(s *tasks.Step) { s.Private = true })),
			script("body", plans(func(c *tasks.Change) { c.Write = &tasks.Write{Body: "hunter2"} })),
		)},
		run: logs(fields{
			"plain.Sensitive": false, "hidden.Sensitive": true, "terse.Sensitive": true, "upload.Sensitive": true,
			"secret.Sensitive": true, "was.Sensitive": true, "private.Sensitive": true, "body.Sensitive": true,
			"hunter2.Sensitive": true, "hunter2.Task": "(secret)",
		}),
		results: "...body changed",
	}})
}

func TestEditOnTheHostIsShownOrKept(t *testing.T) {
	keeping := recorded()
	keeping.RefuseEdited = true
	play(t, []scenario{{
		rule:    "by default it is overwritten, and the event says so",
		config:  converge.Config{HostRecord: recorded()},
		work:    steps{differs("a", managesFile("/app")), inSync("b", managesFile("/app"))},
		on:      incidents{"record": {isEdited}},
		results: "a changed, b ok",
		shows:   fields{"a.Edits.0.Path": "/app", "a.Edits.0.Removed": true, "b.Edits": "[]"},
	}, {
		rule:    "on request only that change is refused",
		config:  converge.Config{HostRecord: keeping},
		work:    steps{differs("a", managesFile("/other")), differs("b", managesFile("/app"), ignored)},
		on:      incidents{"record": {isEdited}},
		trips:   "probe a b, record | apply a, probe b",
		results: "a changed, b failed",
		err:     "...refused: .../app...",
	}, {
		rule:    "a check fails too, and a hidden task does not name the path",
		check:   true,
		config:  converge.Config{HostRecord: keeping},
		work:    steps{differs("a", managesFile("/app"), hidden)},
		on:      incidents{"record": {isEdited}},
		results: "a failed",
		err:     "...refused: a path of this task was edited on the host since run then",
	}, {
		rule:    "without a record that request gets a warning",
		config:  converge.Config{HostRecord: &hostrecord.Options{RefuseEdited: true}},
		work:    steps{differs("a")},
		results: "a changed",
		warns:   "...--refuse-edited has no effect...",
	}})
}
