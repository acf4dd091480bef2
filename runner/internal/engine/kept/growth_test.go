package kept_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine/kept"
)

type report struct {
	rows   []string
	byHost map[string]row
	text   strings.Builder
	total  float64
}

func (*report) Build(*recipes.Play) error { return nil }

func (r *report) String() string {
	return fmt.Sprintf("%v %v %s %v", r.rows, r.byHost, &r.text, r.total)
}

// builds calls the methods of a [kept.Growth] as a run does.
type builds struct {
	kept.Growth
	guard   kept.Guard
	report  report
	code    func(r *report, results []string)
	results []string
	count   int
}

func (b *builds) plain() (succeeded bool) {
	b.count++
	b.Reset(&b.guard)
	b.code(&b.report, b.results)
	return true
}

func (b *builds) build(results ...string) {
	watched := []any{&b.report}
	if b.NeedsTest() {
		b.guard.Build(func() { b.Test(watched, func() { b.plain() }) })
		b.guard.Watch(watched)
	}
	newInput := len(results) != len(b.results)
	b.results = results
	b.guard.Build(func() { b.Observe(watched, newInput, func() { b.Refill(newInput, b.plain) }) })
}

func appendAll(r *report, results []string) { r.rows = append(r.rows, results...) }

func TestBuildsLeaveWhatOneBuildWould(t *testing.T) {
	for name, code := range map[string]func(*report, []string){
		"list":       appendAll,
		"reset list": func(r *report, results []string) { r.rows = slices.Clone(results) },
		"sorted list": func(r *report, results []string) {
			appendAll(r, results)
			slices.Sort(r.rows)
		},
		"heading": func(r *report, results []string) {
			if r.text.Len() == 0 {
				r.text.WriteString("rows:")
			}
			r.text.WriteString(strings.Join(results, ""))
		},
		"new map": func(r *report, results []string) {
			if r.byHost == nil {
				r.byHost = map[string]row{}
			}
			r.byHost["web"] = row{append(r.byHost["web"].seen, results...)}
		},
		"sum": func(r *report, results []string) { r.total += 0.1 * float64(len(results)) },
	} {
		t.Run(name, func(t *testing.T) {
			initial := func() []string { return append(make([]string, 0, 20), "z") }
			want := &report{rows: initial()}
			code(want, []string{"a", "b"})
			b := &builds{code: code, report: report{rows: initial()}}
			for range 3 {
				b.build("a", "b")
			}
			if b.report.String() != want.String() || len(b.Repeated()) > 0 {
				t.Errorf("got %s, want %s; repeated: %q", &b.report, want, b.Repeated())
			}
		})
	}
}

func TestCacheIsFilledOnce(t *testing.T) {
	fills := 0
	b := &builds{code: func(r *report, _ []string) {
		if r.rows == nil {
			fills++
			r.rows = []string{"token"}
		}
	}}
	b.build("a")
	b.build("a")
	b.build("a", "b")
	if fills != 1 || b.count != 4 {
		t.Errorf("%d fills in %d builds", fills, b.count)
	}
}

func TestRowThatALaterBuildLacksIsKept(t *testing.T) {
	b := &builds{code: func(r *report, results []string) { appendAll(r, results[len(results)-1:]) }}
	b.build("a")
	b.build("a", "b")
	if got := fmt.Sprint(b.report.rows, b.Repeated()); got != "[a b] [rows]" {
		t.Errorf("got %s", got)
	}
}

func TestRowOfAStageIsKept(t *testing.T) {
	for earlierBuilds := 1; earlierBuilds <= 2; earlierBuilds++ {
		b := &builds{code: appendAll}
		for range earlierBuilds {
			b.build("a")
		}
		b.report.rows = append(b.report.rows, "stage")
		b.build("a")
		if got := fmt.Sprint(b.report.rows, b.Repeated()); got != "[a stage a] [rows]" {
			t.Errorf("after %d builds: got %s", earlierBuilds, got)
		}
	}
}

func TestRowsSurviveAFailedBuild(t *testing.T) {
	b := &builds{code: appendAll}
	b.build("a")
	b.build("a")
	b.Refill(false, func() bool {
		b.Reset(&b.guard)
		return false
	})
	if got := fmt.Sprint(b.report.rows, b.Repeated()); got != "[a] []" {
		t.Errorf("got %s", got)
	}
}

func TestGrowthThatTheTestMissesIsReported(t *testing.T) {
	b := &builds{}
	b.code = func(r *report, results []string) {
		if b.count != 2 {
			appendAll(r, results)
		}
	}
	b.build("a")
	b.build("a")
	if got := fmt.Sprint(b.Repeated()); got != "[rows]" {
		t.Errorf("got %s", got)
	}
}
