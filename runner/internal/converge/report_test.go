package converge_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
)

func TestEventExplainsAResult(t *testing.T) {
	run := func(options ...option) *program.Step {
		return newStep("a", program.Step{Task: command.Run{Name: "a", Script: "make"}}, options)
	}
	owned := withStep(func(s *tasks.Step) { s.Summary = tasks.Summary{Planned: runas.DefaultOwner, Done: runas.DefaultOwner} })
	warns := func(text string) option { return plans(func(c *tasks.Change) { c.Warning = text }) }
	denied := func(a *action) { a.Err = &fault.ScriptError{Status: 1, Stderr: "mkdir: /etc/a: Permission denied"} }
	play(t, []scenario{{
		rule:    "it has the diff, and the time of the change and of the last probe",
		work:    steps{differs("a")},
		on:      incidents{"apply a": {takes(2 * time.Second)}, "verify a": {takes(time.Second)}},
		results: "a changed",
		shows: fields{
			"a.Stage": "main", "a.ID": "a", "a.Steps.0.Was": "old", "a.Steps.0.Want": "new",
			"a.Steps.0.Op": tasks.Update, "a.Took": "2s", "a.Spent": "3s", "a.Tries": 1, "a.Command": nil,
		},
		took: 3 * time.Second,
	}, {
		rule: "a command has its script and its output, which is also progress",
		work: steps{run()},
		on:   incidents{"apply a": {prints("built")}},
		run: func(w *world) {
			w.stage()
			w.expect("progress", w.progress(), "probing, idle, probing, a, a built, idle")
		},
		results: "a changed",
		shows:   fields{"a.Command": &report.Command{Line: "make", Stdout: "built"}},
	}, {
		rule:    "a failed one has its status",
		work:    steps{run()},
		on:      incidents{"apply a": {fails}},
		results: "a failed",
		err:     "...boom",
		shows:   fields{"a.Command": &report.Command{Line: "make", Status: 1}},
	}, {
		rule:    "a planned one has none",
		check:   true,
		work:    steps{run()},
		results: "a planned",
		shows:   fields{"a.Command.Status": -1},
	}, {
		rule:    "a long output is cut between lines",
		work:    steps{run()},
		on:      incidents{"apply a": {prints(strings.Repeat("x", 64<<10) + "\nend")}},
		results: "a changed",
		shows:   fields{"a.Command.Stdout": "(earlier output is left out)\nend"},
	}, {
		rule:    "a hidden task has no command, finding or warning",
		work:    steps{run(hidden), inSync("b", hidden, finds("x"), warns("hidden")), inSync("c", warns("shown"))},
		results: "a changed, b ok, c ok",
		warns:   "shown",
		shows:   fields{"a.Command": nil, "b.Found": ""},
	}, {
		rule:    "a terse one has no content",
		work:    steps{differs("a", hasContent, func(s *program.Step) { s.Terse = true }), differs("b", hasContent)},
		results: "a changed, b changed",
		shows:   fields{"a.Steps.0.Was": outlet.NotShown, "b.Steps.0.Was": "old"},
	}, {
		rule: "content names its file, if that is clear and the title does not",
		work: steps{
			differs("a", hasContent, declares(effect.Manages(effect.Path.Of("/app", "/app/a")))),
			differs("b", hasContent, declares(effect.Manages(effect.Path.Of("/x", "/y")))),
			differs("c", managesFile("/c")),
			differs("file /d", hasContent, managesFile("/d")),
			playbook(differs("file /e", managesFile("/e"))),
		},
		results: "...file /e changed",
		shows: fields{
			"a.Steps.0.Path": "/app/a", "b.Steps.0.Path": "", "c.Steps.0.Path": "",
			"file /d.Steps.0.Path": "", "file /e.Steps.0.Path": "/e",
		},
	}, {
		rule: "the default owner is named if it is known",
		work: steps{differs("a", owned), differs("b", owned, func(s *program.Step) { s.User = "app" }), playbook(differs("c", owned, asRoot))},
		run: func(w *world) {
			w.stage()
			w.expect("user of the change", w.links["b"].User, "app")
		},
		results: "a changed, b changed, c changed",
		shows:   fields{"a.Steps.0.Summary.Done": runas.DefaultOwner, "b.Steps.0.Summary.Done": "owner app", "c.Steps.0.Summary.Done": "owner root"},
	}, {
		rule:    "only the login user is advised to become root",
		work:    steps{playbook(differs("a", ignored), differs("b", ignored, asRoot))},
		on:      incidents{"apply a": {denied}, "apply b": {denied}},
		results: "a rescued, b rescued",
		shows:   fields{"a.Hint": "...become...", "b.Hint": ""},
	}, {
		rule:    "a program may have done something else than was planned",
		work:    steps{script("a", func(s *program.Step) { s.Task = upgrade{s.Task} })},
		on:      incidents{"apply a": {prints("more")}},
		results: "a changed",
		shows:   fields{"a.Steps.0.Want": "more"},
	}, {
		rule:    "a check shows its plan",
		check:   true,
		work:    steps{script("a", func(s *program.Step) { s.Task = upgrade{s.Task} })},
		results: "a planned",
		shows:   fields{"a.Steps.0.Want": "a"},
	}, {
		rule:    "an error brings its hint",
		work:    steps{differs("a")},
		on:      incidents{"guard a": always(fails)},
		results: "a failed",
		err:     "...keeps changing",
		shows:   fields{"a.Hint": "a probe must print the same text..."},
	}, {
		rule:    "a failed probe is shown if the recipe has written it",
		work:    steps{newStep("a", program.Step{Task: command.Read{Name: "a", Script: "uptime"}}, nil)},
		on:      incidents{"probe a": {func(a *action) { a.Err = &fault.ScriptError{What: "probe", Status: 2} }}},
		results: "a failed",
		err:     "...status 2",
		shows:   fields{"a.Command": &report.Command{Line: "uptime", Status: 2}},
	}, {
		rule:    "only a literal path is named, and not for a script",
		work:    steps{differs("a", hasContent), differs("b", hasContent, managesFile("/"+effect.Wildcard)), playbook(script("run /c", managesFile("/c")))},
		results: "a changed, b changed, run /c changed",
		shows:   fields{"a.Steps.0.Path": "", "b.Steps.0.Path": "", "run /c.Steps.0.Path": ""},
	}, {
		rule:    "a failure that is ignored counts as one try",
		work:    steps{differs("a", ignored)},
		on:      incidents{"apply a": {fails}},
		results: "a rescued",
		shows:   fields{"a.Tries": 1},
	}, {
		rule: "packages get a summary",
		work: steps{script("a", withStep(func(s *tasks.Step) {
			*s = tasks.Step{Field: "packages", Was: "jq absent", Want: "jq installed", Do: "apt"}
		}))},
		results: "a changed",
		shows:   fields{"a.Steps.0.Summary.Done": "installed jq"},
	}})
}

func TestWorkThatLeavesTheHostAsItIsCountsAsOK(t *testing.T) {
	play(t, []scenario{{
		rule: "that holds for housekeeping, waiting and a script that says so, but each is a difference",
		work: steps{differs("a", housekeeping), differs("b", waits), script("c", judged), differs("d")},
		on:   incidents{"apply c": {changesNothing}},
		run: func(w *world) {
			w.stage()
			w.expect("differences", w.host("web1").Outcome.Differences(), 4)
		},
		results: "a ok, b ok, c ok, d changed",
		shows:   fields{"a.Steps.0.Was": "old", "c.Found": uncounted.Note},
	}, {
		rule:    "a wait that notifies a handler is a change",
		work:    steps{differs("a", waits, notifies("h"))},
		results: "a changed",
		pending: "h",
	}, {
		rule:    "a script that is not judged by its output cannot say so",
		work:    steps{script("a")},
		on:      incidents{"apply a": {changesNothing}},
		results: "a changed",
	}})
}

// upgrade is a task whose program prints what it has done.
type upgrade struct{ tasks.Task }

func (upgrade) Performed(s tasks.Step, output string) tasks.Step {
	s.Want = output
	return s
}
