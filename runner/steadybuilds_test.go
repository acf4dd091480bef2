package runner_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const strictWeb = "web hrun_strict_recipes=true"

// ask adds a stage that prints a word, and returns its result.
func ask(p *recipes.Play, word string) (output string, known bool) {
	var step recipes.Step
	p.Stage("ask "+word, p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
		step = h.Task(command.Read{Name: word, Script: sh.Cmd("printf", word)})
	}))
	result, known := p.Result(step)
	return result.Stdout, known
}

// writeOut gives the file of [clientOut] a text, unless that is empty.
func writeOut(h *recipes.Host, text string) {
	if text != "" {
		h.Do(file.Content{Path: h.Connection.State + "/out", Body: text})
	}
}

func writeOutLater(h *recipes.Host, text string) {
	h.After(h.Task(command.Read{Name: "first", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
		writeOut(h, text)
		return nil
	})
}

// hiddenState is a way to keep state where hrun cannot read it.
type hiddenState struct {
	start   func() func(word string) (text string)
	symptom string
}

func hiddenStates() map[string]hiddenState {
	const grows, missing, counts = "gets more tasks or values", "is missing or incomplete", "counts the calls of Build"
	return map[string]hiddenState{
		"a list": {symptom: grows, start: func() func(string) string {
			var rows []string
			return func(word string) string {
				rows = append(rows, word)
				return strings.Join(rows, "\n")
			}
		}},
		"a map behind a lock": {symptom: grows, start: func() func(string) string {
			var rows sync.Map
			return func(word string) string {
				old, _ := rows.LoadOrStore("web", "")
				text := fmt.Sprintln(old, word)
				rows.Store("web", text)
				return text
			}
		}},
		"a set": {symptom: missing, start: func() func(string) string {
			seen := map[string]bool{}
			return func(word string) string {
				if seen[word] {
					return ""
				}
				seen[word] = true
				return word
			}
		}},
		"a counter": {symptom: counts, start: func() func(string) string {
			port := 8000
			return func(word string) string {
				port++
				return fmt.Sprintf("%s:%d", word, port)
			}
		}},
	}
}

// statePlaces are recipes that write the text for a word, which they get at some point of the run.
func statePlaces() map[string]func(p *recipes.Play, text func(string) string) error {
	return map[string]func(*recipes.Play, func(string) string) error{
		"after a fact": func(p *recipes.Play, text func(string) string) error {
			return p.On("web", asRole(func(h *recipes.Host) {
				if _, known := facts.Architecture().Of(h); known {
					writeOut(h, text("one"))
				}
			}))
		},
		"after a result": func(p *recipes.Play, text func(string) string) error {
			word, known := ask(p, "one")
			if !known {
				return nil
			}
			return p.On("web", asRole(func(h *recipes.Host) { writeOut(h, text(word)) }))
		},
		"for a function of After": func(p *recipes.Play, text func(string) string) error {
			return p.On("web", asRole(func(h *recipes.Host) { writeOutLater(h, text("one")) }))
		},
		"for a function of After that follows a result": func(p *recipes.Play, text func(string) string) error {
			word, known := ask(p, "one")
			if !known {
				return nil
			}
			return p.On("web", asRole(func(h *recipes.Host) { writeOutLater(h, text(word)) }))
		},
		"after a missing file": func(p *recipes.Play, text func(string) string) error {
			made := p.Inventory.Hosts()[0].Connection.State + "/made"
			p.Stage("make", p.Inventory.Hosts(), adding(file.Content{Path: made, Body: "one"}))
			word := recipes.Must(os.ReadFile(made))
			return p.On("web", asRole(func(h *recipes.Host) { writeOut(h, text(string(word))) }))
		},
	}
}

func TestStrictRunFindsStateThatTheFirstBuildsDoNotReach(t *testing.T) {
	t.Parallel()
	for place, build := range statePlaces() {
		for name, state := range hiddenStates() {
			t.Run(name+" "+place, func(t *testing.T) {
				t.Parallel()
				inv, text := clientHosts(t, strictWeb), state.start()
				_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(func(p *recipes.Play) error { return build(p, text) }))
				namesLine := strings.Contains(fmt.Sprint(err), "steadybuilds_test.go:")
				if !namesLine || !strings.Contains(fmt.Sprint(err), state.symptom) || clientOut(inv) != "" {
					t.Errorf("the host has %q; error: %v", clientOut(inv), err)
				}
			})
		}
	}
}

func TestOtherRunsReachSuchStateOnlyOnce(t *testing.T) {
	t.Parallel()
	for _, place := range []string{"after a fact", "after a result"} {
		inv, text := clientHosts(t, "web"), hiddenStates()["a list"].start()
		build := func(p *recipes.Play) error { return statePlaces()[place](p, text) }
		result, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(build))
		if err != nil || len(result.Warnings) > 0 || clientOut(inv) != "one" {
			t.Errorf("%s: the host has %q; warnings: %q; error: %v", place, clientOut(inv), result.Warnings, err)
		}
	}
}

func TestAnyRunFindsAListThatEarlierBuildsHaveFilled(t *testing.T) {
	t.Parallel()
	hasFact := func(p *recipes.Play) (known bool) {
		p.Stage("facts", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { _, known = facts.Architecture().Of(h) }))
		return known
	}
	hasResult := func(p *recipes.Play) bool {
		_, known := ask(p, "one")
		return known
	}
	always := func(*recipes.Play) bool { return true }
	uses := map[string]func(*recipes.Host, []string){
		"lines": func(h *recipes.Host, rows []string) { writeOut(h, strings.Join(rows, "\n")) },
		"scripts": func(h *recipes.Host, rows []string) {
			for _, row := range rows {
				h.Task(command.Run{Name: "add " + row, Script: sh.Script("echo " + row + " >>" + sh.Quote(h.Connection.State+"/out"))})
			}
		},
	}
	for place, c := range map[string]struct{ adds, uses func(*recipes.Play) bool }{
		"before a fact":               {always, hasFact},
		"before a result":             {always, hasResult},
		"between a fact and a result": {hasFact, hasResult},
	} {
		for name, use := range uses {
			for _, resets := range []bool{false, true} {
				var rows []string
				build := func(p *recipes.Play) error {
					if resets {
						rows = nil
					}
					if !c.adds(p) {
						return nil
					}
					rows = append(rows, "web")
					if !c.uses(p) {
						return nil
					}
					return p.On("web", asRole(func(h *recipes.Host) { use(h, rows) }))
				}
				inv := clientHosts(t, "web")
				_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(build))
				stops := strings.Contains(fmt.Sprint(err), "steadybuilds_test.go:") && clientOut(inv) == ""
				succeeds := err == nil && strings.TrimSpace(clientOut(inv)) == "web"
				if resets && !succeeds || !resets && !stops {
					t.Errorf("%s %s, resets %t: the host has %q; error: %v", name, place, resets, clientOut(inv), err)
				}
			}
		}
	}
}

func TestDeliberateRepeatsDoNotExposeOtherState(t *testing.T) {
	t.Parallel()
	inv, text := clientHosts(t, "web"), hiddenStates()["a list"].start()
	build := func(p *recipes.Play) error {
		return p.On("web", asRole(func(h *recipes.Host) {
			h.Task(command.Read{Name: "repeat", Script: "true; true; true"})
			if _, known := facts.Architecture().Of(h); known {
				writeOut(h, text("one"))
			}
		}))
	}
	result, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(build))
	if err != nil || len(result.Warnings) > 0 || clientOut(inv) != "one" {
		t.Errorf("the host has %q; warnings: %q; error: %v", clientOut(inv), result.Warnings, err)
	}
}

// A function of After makes an apply build twice, so the repetition would be hrun's own doing.
func TestAnyRunFindsStateThatItHasToReachTwice(t *testing.T) {
	t.Parallel()
	for _, place := range []string{"after a fact", "after a result"} {
		inv, text := clientHosts(t, "web"), hiddenStates()["a list"].start()
		build := func(p *recipes.Play) error {
			err := statePlaces()[place](p, text)
			if len(p.Needs()) > 0 {
				return err
			}
			return p.On("web", asRole(func(h *recipes.Host) {
				h.After(h.Task(command.Read{Name: "last", Script: "true"}), func(*recipes.Host, recipes.Result) error { return nil })
			}))
		}
		_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(build))
		if !strings.Contains(fmt.Sprint(err), "gets more tasks or values") || clientOut(inv) != "" {
			t.Errorf("%s: the host has %q; error: %v", place, clientOut(inv), err)
		}
	}
}

func TestStrictRunFindsRowsThatSeveralResultsRepeat(t *testing.T) {
	t.Parallel()
	for _, resets := range []bool{false, true} {
		var rows []string
		build := func(p *recipes.Play) error {
			if resets {
				rows = nil
			}
			for _, word := range []string{"one", "two"} {
				row, known := ask(p, word)
				if !known {
					return nil
				}
				rows = append(rows, row)
			}
			return p.On("web", asRole(func(h *recipes.Host) { writeOut(h, strings.Join(rows, " ")) }))
		}
		inv := clientHosts(t, strictWeb)
		_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(build))
		if want := map[bool]string{true: "one two"}[resets]; (err == nil) != resets || clientOut(inv) != want {
			t.Errorf("resets: %t; the host has %q; error: %v", resets, clientOut(inv), err)
		}
	}
}

// Each build stops at the first item without a result, so two builds have different work.
func TestStrictRunAcceptsALoopThatAsksForResultsInAnyOrder(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 0))
		build := func(p *recipes.Play) error {
			for _, item := range random.Perm(3) {
				var last recipes.Step
				p.Stage(fmt.Sprint("service ", item), p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
					for i := range item + 1 {
						last = h.Task(file.Directory{Path: fmt.Sprintf("%s/%d-%d", h.Connection.State, item, i)})
					}
					if item == 0 {
						writeOut(h, "done")
					}
				}))
				if _, known := p.Result(last); !known {
					return nil
				}
			}
			return nil
		}
		inv := clientHosts(t, strictWeb)
		result, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(build))
		if err != nil || len(result.Warnings) > 0 || clientOut(inv) != "done" {
			t.Errorf("seed %d: the host has %q; warnings: %q; error: %v", seed, clientOut(inv), result.Warnings, err)
		}
	}
}

func TestStrictRunAcceptsATimeOrARandomNumber(t *testing.T) {
	t.Parallel()
	for place, build := range statePlaces() {
		for _, value := range []func() int64{rand.Int64, func() int64 { return time.Now().UnixMilli() }} {
			text := func(word string) string { return fmt.Sprint(word, " ", value()) }
			inv := clientHosts(t, strictWeb)
			_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(func(p *recipes.Play) error { return build(p, text) }))
			if err != nil || !strings.HasPrefix(clientOut(inv), "one ") {
				t.Errorf("%s: the host has %q; error: %v", place, clientOut(inv), err)
			}
		}
	}
}

// Both builds' functions read the same variable, so they only differ while each build is the latest.
func TestStrictRunFindsAListThatAFunctionOfAfterReads(t *testing.T) {
	t.Parallel()
	for _, asks := range []bool{false, true} {
		var peers []string
		build := func(p *recipes.Play) error {
			if asks {
				if _, known := ask(p, "one"); !known {
					return nil
				}
			}
			peers = append(peers, "web")
			return p.On("web", asRole(func(h *recipes.Host) {
				h.After(h.Task(command.Read{Name: "first", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
					writeOut(h, strings.Join(peers, " "))
					return nil
				})
			}))
		}
		inv := clientHosts(t, strictWeb)
		_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(build))
		if !strings.Contains(fmt.Sprint(err), "gets more tasks or values") || clientOut(inv) != "" {
			t.Errorf("asks: %t; the host has %q; error: %v", asks, clientOut(inv), err)
		}
	}
}

func TestStrictRunFindsAStageThatOnlyOneBuildAdds(t *testing.T) {
	t.Parallel()
	text := hiddenStates()["a set"].start()
	build := func(p *recipes.Play) error {
		word, known := ask(p, "one")
		if !known || text(word) == "" {
			return nil
		}
		return p.On("web", asRole(func(h *recipes.Host) { writeOut(h, word) }))
	}
	_, err := runner.New(clientHosts(t, strictWeb), runner.Options{}).Apply(t.Context(), recipe(build))
	if !strings.Contains(fmt.Sprint(err), "is missing or incomplete") {
		t.Errorf("error: %v", err)
	}
}

// The digest of a counter looks like a random value.
func TestBuildsOfAStrictComparisonDoNotRun(t *testing.T) {
	t.Parallel()
	digest := func(n int) string { return fmt.Sprintf("%x", sha256.Sum256([]byte{byte(n)})) }
	for _, place := range []string{"after a fact", "after a result"} {
		calls := 0
		text := func(string) string {
			calls++
			return digest(calls)
		}
		inv := clientHosts(t, strictWeb)
		_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(func(p *recipes.Play) error { return statePlaces()[place](p, text) }))
		if err != nil || clientOut(inv) != digest(1) {
			t.Errorf("%s: the host has %q; error: %v", place, clientOut(inv), err)
		}
	}
}

func TestResultBesideAMissingFileIsNoState(t *testing.T) {
	t.Parallel()
	build := func(p *recipes.Play) error {
		made := p.Inventory.Hosts()[0].Connection.State + "/made"
		var step recipes.Step
		p.Stage("make", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { step = h.Task(file.Content{Path: made, Body: "one"}) }))
		text := recipes.Must(os.ReadFile(made))
		result, _ := p.Result(step)
		return p.On("web", asRole(func(h *recipes.Host) {
			writeOut(h, string(text))
			if !result.Changed {
				h.Do(command.Read{Name: "status", Script: "true"})
			}
		}))
	}
	inv := clientHosts(t, strictWeb)
	_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), recipe(build))
	if err != nil || clientOut(inv) != "one" {
		t.Errorf("the host has %q; error: %v", clientOut(inv), err)
	}
}

func TestMadeUpResultOfAStrictRunGeneratesNoSecret(t *testing.T) {
	t.Parallel()
	vault := clientVault(func(_ context.Context, name string, _ bool) (string, error) {
		t.Errorf("the run has asked for the secret %s", name)
		return "generated", nil
	})
	build := func(p *recipes.Play) error {
		return p.On("web", asRole(func(h *recipes.Host) {
			h.After(h.Task(command.Read{Name: "database", Script: "printf external"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout != "external" {
					h.Do(file.Content{Path: h.Connection.State + "/out", Body: p.Password("db").Reveal()})
				}
				return nil
			})
		}))
	}
	_, err := runner.New(clientHosts(t, strictWeb), runner.Options{Secrets: vault}).Apply(t.Context(), recipe(build))
	if err != nil {
		t.Error(err)
	}
}
