package runner_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// lineOf is a fact: the word in a file of a host.
func lineOf(name, path string) facts.Fact[string] {
	return facts.Fact[string]{Name: name, Probe: "cat " + sh.Word(path), Parse: func(printed string) (string, error) {
		return strings.TrimSuffix(printed, "\n"), nil
	}}
}

// counting counts how often it dials.
type counting struct {
	transport.Dialer
	dials atomic.Int64
}

func (c *counting) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	c.dials.Add(1)
	return c.Dialer.Dial(ctx, h)
}

// colours makes every host write what its fact says.
func (l *lab) colours(p *recipes.Play) error {
	p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		colour, known := lineOf("colour", l.path(h.Name, "colour")).Of(h)
		if !known {
			return nil
		}
		h.Do(cell{Path: l.path(h.Name, "paint"), Want: colour})
		return nil
	}))
	return nil
}

func TestFactsAreGatheredOverTheConnectionOfTheRun(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("a", "colour", "red\n")
	l.write("b", "colour", "blue\n")
	d := &counting{Dialer: local.Dialer{}}
	sum, err := l.apply(t.Context(), runner.Options{Dialers: via(d)}, l.colours)
	if err != nil || l.read("a", "paint") != "red\n" || l.read("b", "paint") != "blue\n" {
		t.Fatalf("%v: %s %s", err, l.read("a", "paint"), l.read("b", "paint"))
	}
	if d.dials.Load() != 2 || sum.Hosts["a"].Trips != 3 {
		t.Errorf("%d dials, %+v", d.dials.Load(), sum.Hosts)
	}
	sum, err = l.apply(t.Context(), runner.Options{Dialers: via(d)}, l.colours)
	if err != nil || sum.Hosts["a"].OK != 1 || sum.Hosts["a"].Trips != 2 {
		t.Errorf("second run: %v %+v", err, sum.Hosts)
	}
}

func TestAPlayWithoutFactsIsOneTrip(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "x", "1\n")
	built := 0
	sum, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		built++
		p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(cell{Path: l.path("a", "x"), Want: "1"})
			return nil
		}))
		return nil
	})
	if err != nil || built != 2 || sum.Hosts["a"].Trips != 1 { // once to prepare the job, and once to run it
		t.Errorf("%v, built %d times, %+v", err, built, sum.Hosts)
	}
}

func TestHostThatCannotBeAskedDoesNoWork(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	l.write("b", "colour", "blue\n") // a is not reached, and c has no such file
	rec := &record{}
	sum, err := l.apply(t.Context(), runner.Options{Dialers: via(holes{"a": true}), Reporter: rec}, l.colours)
	var he *runner.HostError
	var te *runner.TaskError
	if !errors.As(err, &he) || he.Host != "a" || !errors.As(err, &te) || te.Host != "c" || te.Task != "fact colour" {
		t.Fatal(err)
	}
	if e := rec.find("fact colour"); e.Host != "c" || e.Result != "failed" || !strings.Contains(e.Stderr, "No such file") {
		t.Errorf("%+v", e)
	}
	if !sum.Hosts["a"].Unreachable || sum.Hosts["c"].Failed != 1 || sum.Hosts["b"].Changed != 1 {
		t.Errorf("%+v", sum.Hosts)
	}
}

// A host whose answer cannot be parsed fails, and the others continue.
func TestHostThatAnswersOddly(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	size := facts.Fact[int]{Name: "size", Parse: func(printed string) (int, error) {
		n, err := strconv.Atoi(strings.TrimSpace(printed))
		if err != nil {
			err = fmt.Errorf("the probe printed %q", printed)
		}
		return n, err
	}}
	l.write("a", "size", strings.Repeat("much ", 300_000))
	l.write("b", "size", "7\n")
	rec := &record{}
	_, err := l.apply(t.Context(), runner.Options{Reporter: rec}, func(p *recipes.Play) error {
		p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			ask := size
			ask.Probe = "cat " + sh.Word(l.path(h.Name, "size"))
			if n, known := ask.Of(h); known {
				h.Do(cell{Path: l.path(h.Name, "x"), Want: strconv.Itoa(n)})
			}
			return nil
		}))
		return nil
	})
	var te *runner.TaskError
	if !errors.As(err, &te) || te.Host != "a" || te.Task != "fact size" || l.read("b", "x") != "7\n" {
		t.Errorf("%.500v, b has %s", err, l.read("b", "x"))
	}
	if text := rec.find("fact size").Err.Error(); !strings.HasPrefix(text, `the probe printed "much much`) || len(text) > 1000 {
		t.Errorf("%d characters: %.100s", len(text), text)
	}
}

// A fact that hangs blocks neither the host's other facts nor other hosts.
func TestFactThatHangs(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	text := func(s string) ([]byte, error) { return json.Marshal(s) }
	asked := []facts.Described{
		{Name: "1", Probe: "echo 1", JSON: text},
		{Name: "2", Probe: `[ "$HOST" != a ] || sleep 600`, JSON: text},
		{Name: "3", Probe: "echo 3", JSON: text},
	}
	named := local.Prefix(func(h inventory.Host) []string { return []string{"env", "HOST=" + h.Name} })
	hosts, err := l.client(runner.Options{Dialers: via(named), FactTimeout: 3 * time.Second}).Select(t.Context(), "all")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	err = hosts.Facts(t.Context(), asked, func(answers report.Facts) {
		for _, f := range answers.Facts {
			got = append(got, answers.Host+f.Name+"="+string(f.Value))
		}
	})
	var late *runner.TimeoutError
	if !errors.As(err, &late) || late.What != "probe" || !strings.Contains(runner.Hint(err), "--fact-timeout") {
		t.Errorf("%v, hint %q", err, runner.Hint(err))
	}
	if want := []string{`b1="1\n"`, `b2=""`, `b3="3\n"`, `a1="1\n"`, `a3="3\n"`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHostThatCannotBeAskedCountsAsFailed(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("b", "colour", "blue\n")
	_, err := l.apply(t.Context(), runner.Options{Dialers: via(holes{"a": true}), MaxFail: recipes.Hosts(0)}, l.colours)
	var stopped *runner.StoppedError
	if !errors.As(err, &stopped) || stopped.Host != "b" || !strings.HasPrefix(l.read("b", "paint"), "(") {
		t.Errorf("%v, b has %s", err, l.read("b", "paint"))
	}
}

func TestPlayThatDependsOnALostHostDoesNothing(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	build := recipe(func(p *recipes.Play) error {
		a, _ := p.Inventory.Host("a")
		_, known := lineOf("colour", l.path("a", "colour")).On(p, a)
		p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			if !known {
				h.Do(cell{Path: l.path(h.Name, "half"), Want: "1"})
			}
			return nil
		}))
		return nil
	})
	_, err := l.apply(t.Context(), runner.Options{Dialers: via(holes{"a": true})}, build)
	var he *runner.HostError
	var ne *recipes.NeedsError
	if !errors.As(err, &he) || !errors.As(err, &ne) || !strings.HasPrefix(l.read("b", "half"), "(") {
		t.Errorf("%v, b has %s", err, l.read("b", "half"))
	}
	_, err = l.apply(t.Context(), runner.Options{Dialers: via(holes{"a": true}), Limit: "b"}, build)
	if !errors.As(err, &he) || !strings.HasPrefix(l.read("b", "half"), "(") {
		t.Errorf("with a limit: %v, b has %s", err, l.read("b", "half"))
	}
}

func TestLimitedHostIsNotAsked(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("b", "colour", "blue\n")
	opts := runner.Options{Dialers: via(holes{"a": true}), Limit: "b"}
	if sum, err := l.apply(t.Context(), opts, l.colours); err != nil || len(sum.Hosts) != 1 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
}

func TestFaultBeforeAnyFactContactsNobody(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	d := &counting{Dialer: local.Dialer{}}
	rec := &record{}
	_, err := l.apply(t.Context(), runner.Options{Dialers: via(d), Reporter: rec}, func(p *recipes.Play) error {
		return errors.Join(l.colours(p), errors.New("wrong"))
	})
	if err == nil || !strings.Contains(err.Error(), "wrong") || d.dials.Load() != 0 || rec.events != nil {
		t.Errorf("%v, %d dials, %v", err, d.dials.Load(), rec.events)
	}
}

func TestQuestionsMustEnd(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	n := 0
	_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		a, _ := p.Inventory.Host("a")
		n++
		p.Fact(a, "why"+strconv.Itoa(n), "echo")
		return nil
	})
	const builds = 1 + 100 + 1 // to prepare the job, for each round, and with the last answers
	var ne *recipes.NeedsError
	if !errors.As(err, &ne) || n != builds || !strings.HasPrefix(err.Error(), "after 100 rounds: facts are not known: why") {
		t.Errorf("%d builds: %v", n, err)
	}
}

func TestLoopMayReturnAtEachUnknownFact(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	var answers int
	_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		a, _ := p.Inventory.Host("a")
		for answers = 0; answers < 20; answers++ {
			if _, known := p.Fact(a, "app "+strconv.Itoa(answers), "echo"); !known {
				return nil
			}
		}
		return nil
	})
	if err != nil || answers != 20 {
		t.Errorf("%d answers: %v", answers, err)
	}
}

func TestCheckGathersToo(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "colour", "red\n")
	sum, err := l.check(t.Context(), runner.Options{}, l.colours)
	if err != nil || sum.Hosts["a"].Planned != 1 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
}
