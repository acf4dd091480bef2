package runner_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// installsRelease builds a release, and installs it unless a fact says that the host has it. The host has 1.0.1.
func installsRelease(t *testing.T, factName func(release string) string, inRole bool) *artifact {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.run("printf 1.1.0 >dist/release"))
		release := a.read("dist/release")
		probe := sh.Cmd("grep", "-cxF", release, a.dir+"/out/release") + " || true"
		install := file.Content{Path: a.dir + "/out/release", Body: release}
		if inRole {
			return a.onWeb(p, func(h *recipes.Host) {
				count, _ := h.Fact(factName(release), probe)
				if count == "0\n" {
					h.Do(install)
				}
			})
		}
		count, _ := p.Fact(webOf(p), factName(release), probe)
		if count != "0\n" {
			return nil
		}
		return p.On("web", adding(install))
	})
	a.write("dist/release", "1.0.1")
	a.write("out/release", "1.0.1")
	return a
}

func webOf(p *recipes.Play) inventory.Host {
	web, _ := p.Inventory.Host("web")
	return web
}

func fixedName(string) string { return "installed" }

func TestFactIsReadAgainIfALocalFileChangesItsProbe(t *testing.T) {
	names := map[string]func(string) string{"one name": fixedName, "a name for each release": func(release string) string { return release }}
	for name, factName := range names {
		for _, inRole := range []bool{true, false} {
			t.Run(fmt.Sprint(name, ", in a role: ", inRole), func(t *testing.T) {
				t.Parallel()
				a := installsRelease(t, factName, inRole)
				result, err := a.client.Apply(t.Context(), a)
				if got := a.read("out/release"); err != nil || got != "1.1.0" || len(result.Warnings) > 0 {
					t.Errorf("the host has %q; warnings: %q; error: %v", got, result.Warnings, err)
				}
			})
		}
	}
}

func TestPlanFailsIfALocalFileChangesTheProbeOfAFact(t *testing.T) {
	t.Parallel()
	a := installsRelease(t, fixedName, true)
	planAndApply := func() error {
		job := recipes.Must(a.client.Prepare(t.Context(), a))
		made, _, err := job.Plan(t.Context())
		if err == nil {
			_, err = job.ApplyPlan(t.Context(), made)
		}
		return err
	}
	err := planAndApply()
	if !strings.Contains(fmt.Sprint(err), "the fact installed of web is out of date") {
		t.Errorf("error: %v", err)
	}
	err = planAndApply()
	if got := a.read("out/release"); err != nil || got != "1.1.0" {
		t.Errorf("after a new plan, the host has %q; error: %v", got, err)
	}
}

func TestRunFailsIfAManagedHostChangesTheProbeOfAFact(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		p.AddError(p.On("all", adding(a.run("printf new >dist/app"))))
		p.Fact(webOf(p), "release", sh.Cmd("printf", a.read("dist/app")))
		return nil
	})
	a.write("dist/app", "old")
	_, err := a.client.Apply(t.Context(), a)
	if !strings.Contains(fmt.Sprint(err), "the fact release of web is out of date") {
		t.Errorf("error: %v", err)
	}
	_, err = a.client.Apply(t.Context(), a)
	if err != nil {
		t.Errorf("the next run: %v", err)
	}
}

func applyOnWorkers(a *artifact) error {
	workers := &durabletest.Engine{Work: func(ctx context.Context, _ string) error {
		_, err := a.client.Apply(ctx, a)
		return err
	}}
	defer workers.Wait()
	_, err := a.client.Apply(workers.Client(a.t.Context()), a)
	return err
}

func TestDistributedRunFailsIfALocalFileChangesTheProbeOfAFact(t *testing.T) {
	t.Parallel()
	err := applyOnWorkers(installsRelease(t, fixedName, true))
	if !strings.Contains(fmt.Sprint(err), "has changed a local file") {
		t.Errorf("error: %v", err)
	}
}

func TestFactWhoseProbeContainsAnotherFact(t *testing.T) {
	t.Parallel()
	for _, onWorkers := range []bool{false, true} {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			return a.onWeb(p, func(h *recipes.Host) {
				first, hasFirst := h.Fact("first", "printf a")
				second, hasSecond := h.Fact("second", sh.Cmd("printf", first+"b"))
				third, hasThird := h.Fact("third", sh.Cmd("printf", second+"c"))
				if hasFirst && hasSecond && hasThird {
					h.Do(file.Content{Path: a.dir + "/out/app", Body: third})
				}
			})
		})
		var err error
		if onWorkers {
			err = applyOnWorkers(a)
		} else {
			_, err = a.client.Apply(t.Context(), a)
		}
		if got := a.read("out/app"); err != nil || got != "abc" {
			t.Errorf("on workers: %t; the host has %q; error: %v", onWorkers, got, err)
		}
	}
}

func TestFactWhoseProbeContainsAResult(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		word, hasWord := ask(p, "one")
		text, hasText := p.Fact(webOf(p), "text", sh.Cmd("printf", "got "+word))
		if !hasWord || !hasText {
			return nil
		}
		return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: text}))
	})
	_, err := a.client.Apply(t.Context(), a)
	if got := a.read("out/app"); err != nil || got != "got one" {
		t.Errorf("the host has %q; error: %v", got, err)
	}
}

func TestFactWhoseProbeVariesIsReadOnce(t *testing.T) {
	for name, value := range map[string]func() string{
		"random": rand.Text,
		"time":   func() string { return time.Now().Format(time.RFC3339Nano) },
		"fixed":  func() string { return "fixed" },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.locally(p, "build", a.compile(""))
				return a.onWeb(p, func(h *recipes.Host) {
					h.Fact("count", sh.Cmd("true", value())+"; printf x >>"+sh.Word(a.dir+"/out/reads"))
					h.Do(command.Read{Name: "use", Script: "true"})
				})
			})
			result, err := a.client.Apply(t.Context(), a)
			if got := a.read("out/reads"); err != nil || got != "x" || len(result.Warnings) > 0 {
				t.Errorf("reads: %q; warnings: %q; error: %v", got, result.Warnings, err)
			}
		})
	}
}
