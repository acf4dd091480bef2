package checktest_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
)

var (
	seedRange = flag.String("seeds", "", "try these seeds, as N or FIRST-LAST, instead of the usual ones")
	shrinking = flag.Bool("shrink", true, "reduce a case that fails before printing it")
)

// family is a kind of scenario.
type family struct {
	generate func(d dice, root string) scenario
	language language
	seeds    int // how many to try
	tags     string

	// site returns the hosts for one seed. Seeds run in parallel unless they share them.
	site   func(*testing.T) site
	shared bool
}

// language turns a scenario into a playbook or a Go recipe.
type language struct {
	recipe func(t *testing.T, at site, s scenario) recipes.Recipe
	source func(root string, s scenario) string
}

// test tries each seed in a subtest.
func (f family) test(t *testing.T) {
	if systemtest.Chosen() != "" { // its part has other tests, too
		f.seeds = min(f.seeds, 25)
	}
	first, last := seedsUpTo(t, f.seeds)
	total := tally{broken: map[property]int{}}
	t.Cleanup(func() { total.report(t, f.seeds) })
	name := t.Name()
	for seed := first; seed <= last; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			if !f.shared {
				t.Parallel()
			}
			at := f.site(t)
			attempt := func(s scenario) (trial, violations) {
				tr := try(t, at, s, f.language.recipe(t, at, s))
				return tr, judge(s, tr)
			}
			s := f.generate(newDice(uint64(seed)), at.root)
			tr, broken := attempt(s)
			total.add(tr, broken)
			if at.system != "" {
				compareWithReference(t, at, s, f.language)
			}
			if len(broken) == 0 {
				return
			}
			if *shrinking {
				worst := slices.Min(slices.Collect(maps.Keys(broken)))
				s = shrink(s, func(c scenario) bool {
					smaller, still := attempt(c)
					if still[worst] != nil {
						tr, broken = smaller, still
					}
					return still[worst] != nil
				})
			}
			text := explain(s, f.language.source(at.root, s), tr, broken)
			t.Errorf("seed %d\n%s\nrepeat this with: go test%s ./runner/checktest -run %s -seeds %[1]d",
				seed, strings.ReplaceAll(text, at.root, "$ROOT"), f.tags, name)
		})
	}
}

// seedsUpTo returns the range that -seeds asks for, or else the usual one.
func seedsUpTo(t *testing.T, usual int) (first, last int) {
	t.Helper()
	if *seedRange == "" {
		return 1, usual
	}
	from, to, isRange := strings.Cut(*seedRange, "-")
	if !isRange {
		to = from
	}
	first, err := strconv.Atoi(from)
	must(t, err)
	last, err = strconv.Atoi(to)
	must(t, err)
	return first, last
}

func explain(s scenario, source string, tr trial, broken violations) string {
	var b strings.Builder
	section := func(title string, lines []string) {
		if len(lines) > 0 {
			fmt.Fprintf(&b, "%s:\n  %s\n", title, strings.Join(lines, "\n  "))
		}
	}
	results := func(events []report.Event) (lines []string) {
		for _, e := range events {
			lines = append(lines, e.ID+" "+show(e))
		}
		return lines
	}
	for _, p := range slices.Sorted(maps.Keys(broken)) {
		section("it is not true that "+string(p), broken[p])
	}
	section("in each host's directory", s.start)
	if s.converged {
		section("then", append([]string{"apply the work once"}, s.drift...))
	}
	section("the work", strings.Split(strings.TrimSpace(source), "\n"))
	section("check", results(tr.check.tasks))
	section("apply", results(tr.apply.tasks))
	return strings.TrimSpace(b.String())
}

// tally counts what the seeds of a family have shown.
type tally struct {
	mu                   sync.Mutex
	tried, passed, plans int
	broken               map[property]int
}

func (c *tally) add(tr trial, broken violations) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tried++
	if len(broken) == 0 {
		c.passed++
	}
	if tr.saved != nil {
		c.plans++
	}
	for p := range broken {
		c.broken[p]++
	}
}

// report also fails if too many scenarios end in an error, which says nothing about saved plans.
func (c *tally) report(t *testing.T, usual int) {
	t.Logf("%d of %d seeds pass; %d have a plan to compare", c.passed, c.tried, c.plans)
	for _, p := range slices.Sorted(maps.Keys(c.broken)) {
		t.Logf("%d break that %s", c.broken[p], p)
	}
	if c.tried >= usual && c.plans*2 < c.tried {
		t.Errorf("only %d of %d scenarios run to their end", c.plans, c.tried)
	}
}
