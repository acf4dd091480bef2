package rebuildtest_test

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

// sender keeps a host, so a function of After can add work without its parameter.
type sender struct {
	sendsTo *recipes.Host
	path    string
}

func (s sender) sendText(text string) { s.sendsTo.Do(file.Content{Path: s.path, Body: text}) }

func askYes(h *recipes.Host) recipes.Step {
	return h.Task(command.Read{Name: "ask", Script: "printf yes"})
}

func sendThroughField(a *artifact, p *recipes.Play) error {
	a.locally(p, "build", a.compile(""))
	text := a.read("dist/app")
	return a.onWeb(p, func(h *recipes.Host) {
		s := sender{h, a.dir + "/out/app"}
		h.After(askYes(h), func(_ *recipes.Host, r recipes.Result) error {
			if r.Stdout == "yes" {
				s.sendText(text)
			}
			return nil
		})
	})
}

// sendThroughMap hides the host from the analysis of the source.
func sendThroughMap(a *artifact, p *recipes.Play) error {
	a.locally(p, "build", a.compile(""))
	text := a.read("dist/app")
	return a.onWeb(p, func(h *recipes.Host) {
		byName := map[string]*recipes.Host{}
		byName["web"] = h
		h.After(askYes(h), func(_ *recipes.Host, r recipes.Result) error {
			if r.Stdout == "yes" {
				byName["web"].Do(file.Content{Path: a.dir + "/out/app", Body: text})
			}
			return nil
		})
	})
}

func TestAfterThatAddsWorkThroughAKeptHostFailsForAnOldFile(t *testing.T) {
	t.Parallel()
	for _, stages := range []func(*artifact, *recipes.Play) error{sendThroughField, sendThroughMap} {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			a.hideInputs()
			return stages(a, p)
		})
		a.write("dist/app", "old")
		a.expectStale(a.client.Apply(t.Context(), a))
		a.expectShipped(a.client.Apply(t.Context(), a))
	}
}

// notebook is made from a host, and adds no work to it.
type notebook struct{ note func(string) }

func TestAfterThatOnlyReportsIsCalledOnce(t *testing.T) {
	var notes []string
	notebookFor := func(*recipes.Host) notebook {
		return notebook{func(text string) { notes = append(notes, text) }}
	}
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) {
			book := notebookFor(h)
			h.After(askYes(h), func(_ *recipes.Host, r recipes.Result) error {
				book.note(r.Stdout)
				return nil
			})
		})
	})
	_, err := a.client.Apply(t.Context(), a)
	if err != nil || len(notes) != 1 {
		t.Errorf("the notes are %q; error: %v", notes, err)
	}
}

func TestAfterThatPassesAnOldFileToUnknownCodeWarns(t *testing.T) {
	t.Parallel()
	book := notebook{func(string) {}}
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		content := string(recipes.Must(os.ReadFile(a.dir + "/dist/app")))
		return a.onWeb(p, func(h *recipes.Host) {
			h.Task(a.compile("")).On(recipes.ControlNode(p.Inventory))
			h.After(askYes(h), func(*recipes.Host, recipes.Result) error {
				book.note(content)
				return nil
			})
		})
	})
	a.write("dist/app", "old")
	result, err := a.client.Apply(t.Context(), a)
	if err != nil || !strings.Contains(strings.Join(result.Warnings, ""), "as it was before a change") {
		t.Errorf("the warnings are %q; error: %v", result.Warnings, err)
	}
}
