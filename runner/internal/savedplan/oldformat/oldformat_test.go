package oldformat

import (
	"reflect"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// tasksOf reads tasks of the form "ID TITLE RESULT [DIGEST [WAS WANT]]", separated by semicolons.
// In a diff, a comma ends a line.
func tasksOf(text string) (all []plan.Task) {
	for task := range strings.SplitSeq(text, ";") {
		f := append(strings.Fields(strings.ReplaceAll(task, ",", "\x00")), "")
		t := plan.Task{Host: "web", Stage: "site", ID: strings.Trim(f[0], "-"), Task: f[1], Result: report.Result(f[2]), Digest: f[3]}
		if len(f) > 5 {
			t.Steps = []plan.Step{{Field: "content", Was: strings.ReplaceAll(f[4], "\x00", "\n"), Want: strings.ReplaceAll(f[5], "\x00", "\n")}}
		}
		all = append(all, t)
	}
	return all
}

func TestCompare(t *testing.T) {
	const first = "1 copy planned d1;"
	for name, c := range map[string]struct {
		then, now string
		holds     bool
	}{
		"waiting is ok":                 {first + "2 line waiting src", first + "2 line ok", true},
		"waiting is planned":            {first + "2 line waiting src", first + "2 line planned d2", true},
		"waiting is skipped":            {first + "2 line waiting src; 3 end ok", first + "3 end ok", true},
		"waiting is a loop":             {first + "2 line waiting src", first + "2[0] line(a) planned d2; 2[1] line(b) ok", true},
		"an include has a namesake":     {first + "2 include waiting src; 3 line ok", first + "2.1 line planned d2; 3 line ok", true},
		"waiting was edited":            {first + "2 line waiting other", first + "2 line planned d2", false},
		"a new task":                    {first + "2 line waiting src", first + "2 line ok; 3 more planned d3", false},
		"a task is gone":                {first + "2 line planned d2", "1 copy planned d1", false},
		"ok is planned":                 {first + "2 line ok", first + "2 line planned d2", false},
		"ok is waiting":                 {first + "2 line ok; 3 end waiting src", first + "2 line waiting src; 3 end waiting src", true},
		"ok waits for nothing planned":  {"2 line ok", "2 line waiting src", false},
		"a handler now waits":           {first + "2 line waiting src", first + "2 line waiting src; 9 restart waiting src", true},
		"a new task waits":              {first + "2 line ok", first + "2 line ok; 3 more waiting src", false},
		"a loop now waits":              {first + "2[0] line(a) planned d2; 2[1] line(b) ok", first + "2 line waiting src", true},
		"an include now waits":          {first + "2.1 line planned d2", first + "2 include waiting src", true},
		"a task beside it is gone":      {first + "2.1 line planned d2; 21 more planned d3", first + "2 include waiting src", false},
		"ok now waits, and notifies":    {first + "2 line ok", first + "2 line waiting src; 9 restart waiting src", true},
		"planned is ok":                 {first + "2 line planned d2", first + "2 line ok", false},
		"planned is waiting":            {first + "2 line planned d2; 3 end waiting src", first + "2 line waiting src; 3 end ok", true},
		"planned was edited, and waits": {first + "2 line planned d2; 3 end waiting other", first + "2 line waiting src; 3 end waiting src", false},
		"a diff has an earlier line":    {first + "2 line planned d2 a, a,c,", first + "2 line planned d3 a,b, a,b,c,", true},
		"a diff has drifted":            {"2 line planned d2 a, a,c,", "2 line planned d3 a,b, a,b,c,", false},
		"a diff has another line":       {first + "2 line planned d2 a, a,c,", first + "2 line planned d3 a, a,d,", false},
		"no IDs, after waiting":         {"- unit waiting", "1 unit planned d1; 2 restart planned d2", true},
		"no IDs, without waiting":       {"- unit planned d1", "1 unit planned d1; 2 restart planned d2", false},
	} {
		_, differences := Compare(plan.Plan{Format: 3, Tasks: tasksOf(c.then)}, tasksOf(c.now), Sources{"site": {"src"}})
		if (differences == nil) != c.holds {
			t.Errorf("%s: %v", name, &plan.StaleError{Differences: differences})
		}
	}
}

func TestCommandThatBothChecksRunStaysApproved(t *testing.T) {
	now := tasksOf("1 version ok")
	now[0].Ran = true
	approved, differences := Compare(plan.Plan{Format: 3, Tasks: tasksOf("1 version ok")}, now, Sources{"site": {"src"}})
	if differences != nil || !approved[0].Ran {
		t.Errorf("the run is held to %+v; the differences are %v", approved, differences)
	}
}

func TestCommandThatNowWaitsIsHeldToThePlan(t *testing.T) {
	then := tasksOf("- copy planned d1; - drain planned d2")
	then[1].Steps = []plan.Step{{Field: "command", Was: "due", Want: "done"}}
	approved, differences := Compare(plan.Plan{Format: 2, Tasks: then}, tasksOf("1 copy planned d1; 2 drain waiting"), Sources{"site": nil})
	if differences != nil {
		t.Fatal(&plan.StaleError{Differences: differences})
	}
	approve := plan.Plan{Tasks: approved}.Approver()
	for digest, want := range map[string]bool{"d2": true, "edited": false} {
		err := approve(report.Event{
			Host: "web", Stage: "site", ID: "2", Task: "drain", Result: report.Planned, Digest: digest,
			Steps: []report.Step{{Field: "command", Was: "due", Want: "done"}},
		})
		if (err == nil) != want {
			t.Errorf("%s: %v", digest, err)
		}
	}
}

func TestOkThatNowWaitsMayChangeNothing(t *testing.T) {
	approved, _ := Compare(plan.Plan{Format: 3, Tasks: tasksOf("1 copy planned d1; 2 line ok")}, tasksOf("1 copy planned d1; 2 line waiting src"), nil)
	if (plan.Plan{Tasks: approved}).Approver()(report.Event{Host: "web", Stage: "site", ID: "2", Task: "line", Result: report.Planned, Digest: "d2"}) == nil {
		t.Error("a change is approved")
	}
}

func TestWhatNowWaitsIsHeldToThePlan(t *testing.T) {
	then := tasksOf("1 copy planned d1; 2[0] line(a) planned d2; 2[1] line(b) ok")
	now := tasksOf("1 copy planned d1; 2 line waiting src; 9 restart waiting src")
	approved, differences := Compare(plan.Plan{Format: 4, Tasks: then}, now, Sources{"site": {"src"}})
	if differences != nil || !reflect.DeepEqual(approved, then) {
		t.Errorf("the run is held to %+v; the differences are %v", approved, differences)
	}
}

func TestTasksKeepTheFreedomThatThePlanShowed(t *testing.T) {
	then := tasksOf("1 copy planned d1; 2 line ok; 3 script planned d3; 4 pin ok; 5 read waiting src")
	now := tasksOf("1 copy planned d1; 2 line ok; 3 script planned d3; 4 pin ok; 5 read ok")
	then[2].Opaque, then[3].Provisional = true, true
	now[1].Provisional, now[4].Provisional = true, true
	approved, differences := Compare(plan.Plan{Format: 4, Tasks: then}, now, Sources{"site": {"src"}})
	if differences != nil || approved[1].Provisional || !approved[2].Opaque || !approved[3].Provisional || !approved[4].Provisional {
		t.Errorf("the run is held to %+v; the differences are %v", approved, differences)
	}
}

func TestFormat5RefusesDriftOfAProvisionalTask(t *testing.T) {
	for name, c := range map[string]struct {
		firstThen, firstNow string
		holds               bool
	}{
		"after a planned task":           {"1 script planned d1", "1 script planned d1", false},
		"after a waiting task":           {"1 line waiting", "1 line waiting", false},
		"after one that is no longer so": {"1 line waiting", "1 line planned d1", true},
	} {
		then := tasksOf(c.firstThen + "; 2 copy planned d2 one, two,")
		now := tasksOf(c.firstNow + "; 2 copy planned d3 edited, two,")
		then[1].Provisional = true
		now[1].Provisional = true
		_, differences := Compare(plan.Plan{Format: 5, Tasks: then}, now, Sources{"site": {"src"}})
		if (differences == nil) != c.holds {
			t.Errorf("%s: %v", name, &plan.StaleError{Differences: differences})
		}
	}
}

func TestFormat5RefusesANewChangeAfterACommand(t *testing.T) {
	then := tasksOf("1.1 script planned d1")
	now := tasksOf("1.1 script planned d1; 1.2 remove planned d2")
	then[0].Opaque = true
	now[0].Opaque = true
	if _, differences := Compare(plan.Plan{Format: 5, Tasks: then}, now, Sources{"site": {"src"}}); differences == nil {
		t.Error("the plan holds")
	}
}

func TestTasksAreFoundByMaskedNames(t *testing.T) {
	for name, c := range map[string]struct {
		then, now string
		holds     bool
	}{
		"with IDs":     {"1 use:(secret) planned d1; 2 use:(secret) ok", "1 use:a planned d1; 2 use:b ok", true},
		"without IDs":  {"- use:(secret) planned d1; - use:(secret) ok", "1 use:a planned d1; 2 use:b ok", true},
		"it now waits": {"1 copy planned d1; 2 use:(secret) planned d2", "1 copy planned d1; 2 use:a waiting src", true},
		"another name": {"1 use:(secret) planned d1", "1 drop:a planned d1", false},
		"other work":   {"1 use:(secret) planned d1", "1 use:a planned d2", false},
	} {
		now := tasksOf(c.now)
		approved, differences := Compare(plan.Plan{Format: 4, Tasks: tasksOf(c.then)}, now, Sources{"site": {"src"}})
		if (differences == nil) != c.holds {
			t.Errorf("%s: %v", name, &plan.StaleError{Differences: differences})
		} else if c.holds && approved[1].Task != now[1].Task {
			t.Errorf("%s: the run is held to %+v", name, approved)
		}
	}
}
