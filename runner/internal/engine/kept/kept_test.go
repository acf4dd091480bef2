package kept_test

import (
	"bufio"
	"bytes"
	"container/list"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine/kept"
)

type row struct{ seen []string }

type recipe struct {
	byHost map[any]string
	rows   map[string]*row
	all    []string
	count  int
	text   bytes.Buffer
	at     time.Time
	other  any
}

func (*recipe) Build(*recipes.Play) error { return nil }

func (r *recipe) collect(result string) {
	r.byHost[nil] = result
	r.rows["a"].seen = append(r.rows["a"].seen, result)
	r.all = append(r.all, result)
	r.count++
	r.at = r.at.AddDate(1, 0, 0)
	r.text.WriteString(result)
}

func (r *recipe) String() string {
	return fmt.Sprint(r.byHost, r.rows["a"], r.all, r.count, &r.text, r.at)
}

// afterOneStage returns a recipe that has collected the result "real".
func afterOneStage() (*recipe, *kept.Guard) {
	r := &recipe{byHost: map[any]string{}, rows: map[string]*row{"a": {}}}
	r.other = r
	g := &kept.Guard{}
	g.Watch([]any{recipes.Named{Name: "wrapped", Recipe: r}})
	r.collect("real")
	return r, g
}

func TestResultsSurviveEachKindOfReset(t *testing.T) {
	for name, reset := range map[string]func(*recipe){
		"none":        func(*recipe) {},
		"new map":     func(r *recipe) { r.byHost = map[any]string{} },
		"cleared map": func(r *recipe) { clear(r.byHost) },
		"new row":     func(r *recipe) { r.rows["a"] = &row{} },
		"cleared row": func(r *recipe) { *r.rows["a"] = row{} },
		"nil list":    func(r *recipe) { r.all = nil },
		"reused list": func(r *recipe) { r.all = r.all[:0] },
		"time":        func(r *recipe) { r.at = time.Time{} },
		"count":       func(r *recipe) { r.count = 0 },
		"buffer":      func(r *recipe) { r.text.Reset() },
	} {
		t.Run(name, func(t *testing.T) {
			r, g := afterOneStage()
			want := r.String()
			expect := func(when string, lost bool) {
				if r.String() != want || g.Lost() != lost {
					t.Errorf("%s: got %s, want %s; lost: %v", when, r, want, g.Lost())
				}
			}
			g.Isolate(func() { r.collect("fake") })
			expect("after an isolated call", false)

			g.Build(func() { reset(r) })
			g.Refill(func() { r.collect("fake") })
			g.Revert()
			expect("after a comparison", false)

			g.Build(func() { reset(r) })
			g.Keep()
			g.Build(func() { reset(r) })
			g.Refill(func() { r.collect("real") })
			expect("after a build that runs", name != "none")
		})
	}
}

func TestCopyOfAListIsNotFilledAgain(t *testing.T) {
	r, g := afterOneStage()
	g.Build(func() { r.all = append([]string{"first"}, r.all...) })
	g.Refill(func() { r.collect("real") })
	if fmt.Sprint(r.all) != "[first real]" {
		t.Errorf("got %v", r.all)
	}
}

func TestRedoShowsARevertedBuild(t *testing.T) {
	r, g := afterOneStage()
	g.Build(func() { r.count = 7 })
	redo := g.Redo()
	g.Revert()
	var within int
	g.Isolate(func() {
		redo()
		within = r.count
	})
	if within != 7 || r.count != 1 {
		t.Errorf("got %d, and then %d", within, r.count)
	}
}

func TestStateOfOthersIsLeftAlone(t *testing.T) {
	locked := &struct {
		sync.Mutex
		all []int
	}{}
	shared := &struct {
		Lock *sync.Mutex
		n    int
	}{}
	stream, private := bufio.NewWriter(&strings.Builder{}), list.New()
	var g kept.Guard
	g.Watch([]any{&recipe{other: []any{locked, shared, stream, private}}})
	g.Refill(func() {
		locked.all = append(locked.all, 1)
		shared.n++
		_ = stream.WriteByte('a')
		private.PushBack(1)
	})
	if got := fmt.Sprint(locked.all, shared.n, stream.Buffered(), private.Len()); got != "[1] 1 1 1" {
		t.Errorf("got %s", got)
	}
}

func TestStructWithALockIsMeasured(t *testing.T) {
	for _, resetsAll := range []bool{false, true} {
		var r struct {
			sync.Mutex
			all   []int
			count int
		}
		collect := func() {
			r.all = append(r.all, 1)
			r.count++
		}
		var g kept.Guard
		g.Watch([]any{&r})
		collect()
		g.Build(func() {
			r.all = nil
			if resetsAll {
				r.count = 0
			}
		})
		exact := g.Refill(collect)
		if !g.Unprotected() || !g.Lost() || exact != resetsAll {
			t.Errorf("all reset: %v; unprotected: %v; lost: %v; exact: %v", resetsAll, g.Unprotected(), g.Lost(), exact)
		}
	}
}
