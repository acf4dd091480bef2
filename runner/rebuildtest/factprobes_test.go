package rebuildtest_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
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

func planAndApply(a *artifact) error {
	job := recipes.Must(a.client.Prepare(a.t.Context(), a))
	made, _, err := job.Plan(a.t.Context())
	if err != nil {
		return err
	}
	_, err = job.ApplyPlan(a.t.Context(), made)
	return err
}

func plainApply(a *artifact) error {
	_, err := a.client.Apply(a.t.Context(), a)
	return err
}

func TestPlanKeepsNoFactWhoseProbeALocalFileChanges(t *testing.T) {
	t.Parallel()
	a := installsRelease(t, fixedName, true)
	err := planAndApply(a)
	if !strings.Contains(fmt.Sprint(err), "not as planned") {
		t.Errorf("error: %v", err)
	}
	err = planAndApply(a)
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

func TestNewFactAfterTheLastStageOfAManagedHost(t *testing.T) {
	for old, want := range map[string]string{"old": "asks for the fact new of web, so its later stages may be out of date", "": "asks for the fact new of web, which is left for the next run"} {
		t.Run("after "+old, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				p.AddError(p.On("all", adding(a.run("printf new >dist/app"))))
				if name := a.read("dist/app"); name != "" {
					p.Fact(webOf(p), name, "true")
				}
				return nil
			})
			a.write("dist/app", old)
			result, err := a.client.Apply(t.Context(), a)
			if !strings.Contains(fmt.Sprint(err, result.Warnings), want) || (err != nil) != (old != "") {
				t.Errorf("warnings: %q; error: %v", result.Warnings, err)
			}
		})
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

func chainsFacts(a *artifact, p *recipes.Play) error {
	return a.onWeb(p, func(h *recipes.Host) {
		first, hasFirst := h.Fact("first", "printf a")
		second, hasSecond := h.Fact("second", sh.Cmd("printf", first+"b"))
		third, hasThird := h.Fact("third", sh.Cmd("printf", second+"c"))
		if hasFirst && hasSecond && hasThird {
			h.Do(file.Content{Path: a.dir + "/out/app", Body: third})
		}
	})
}

func probesWithAResult(a *artifact, p *recipes.Play) error {
	word, hasWord := ask(p, "bc")
	text, hasText := p.Fact(webOf(p), "text", sh.Cmd("printf", "a"+word))
	if !hasWord || !hasText {
		return nil
	}
	return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: text}))
}

func TestFactWhoseProbeContainsALaterValue(t *testing.T) {
	for value, stages := range map[string]func(*artifact, *recipes.Play) error{"a fact": chainsFacts, "a result": probesWithAResult} {
		for mode, apply := range map[string]func(*artifact) error{"a run": plainApply, "a plan": planAndApply} {
			t.Run(value+" in "+mode, func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, stages)
				a.write("out/app", "old")
				err := apply(a)
				if got := a.read("out/app"); err != nil || got != "abc" {
					t.Errorf("the host has %q; error: %v", got, err)
				}
			})
		}
	}
}

func TestPlanKeepsNoFactWhoseProbeHasANewResult(t *testing.T) {
	t.Parallel()
	applying := false
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		var read recipes.Step
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			read = h.Task(command.Read{Name: "version", Script: sh.Cmd("cat", a.dir+"/out/version")})
		}))
		version, known := p.Result(read)
		if !known {
			return nil
		}
		text, known := p.Fact(webOf(p), "text", sh.Cmd("printf", version.Stdout))
		if !known {
			return nil
		}
		if applying { // the comparison that precedes the run has read the version
			a.write("out/version", "new")
		}
		return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: text}))
	})
	a.write("out/version", "old")
	a.write("out/app", "old")
	job := recipes.Must(a.client.Prepare(t.Context(), a))
	made, _, err := job.Plan(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	applying = true
	_, err = job.ApplyPlan(t.Context(), made)
	if !strings.Contains(fmt.Sprint(err), "not as planned") {
		t.Errorf("error: %v", err)
	}
}

func TestRunThatKeepsItsBuildFailsForTheProbeOfAFact(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		if !a.lacks("dist/tag") {
			return errors.New("the tag exists")
		}
		a.locally(p, "build", a.run("printf new >dist/app; touch dist/tag"))
		return a.onWeb(p, func(h *recipes.Host) {
			h.Fact("release", sh.Cmd("printf", a.read("dist/app")))
			h.Do(command.Read{Name: "use", Script: "true"})
		})
	})
	a.write("dist/app", "old")
	err := plainApply(a)
	if !strings.Contains(fmt.Sprint(err), "the fact release of web is out of date") {
		t.Errorf("error: %v", err)
	}
}

func TestDistributedRunFailsIfTheProbeOfAFactContainsAnother(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, chainsFacts)
	err := applyOnWorkers(a)
	if !strings.Contains(fmt.Sprint(err), "the probe of the fact second has changed") || !a.lacks("out/app") {
		t.Errorf("the host lacks the file: %t; error: %v", a.lacks("out/app"), err)
	}
}

// varyingValues may differ in each build.
func varyingValues() map[string]func() string {
	return map[string]func() string{
		"nothing":      func() string { return "fixed" },
		"random value": rand.Text,
		"time":         func() string { return time.Now().Format(time.RFC3339Nano) },
		"last month":   func() string { return fmt.Sprint(time.Now().AddDate(0, -1, 0).UnixMilli()) },
		"map": func() string {
			return strings.Join(slices.Collect(maps.Keys(map[string]bool{"a": true, "b": true, "c": true})), ",")
		},
	}
}

func TestFactWhoseProbeVariesIsReadOnce(t *testing.T) {
	for kind, value := range varyingValues() {
		for mode, apply := range map[string]func(*artifact) error{"a run": plainApply, "a plan": planAndApply} {
			t.Run(kind+" in "+mode, func(t *testing.T) {
				t.Parallel()
				a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
					a.locally(p, "build", a.compile(""))
					return a.onWeb(p, func(h *recipes.Host) {
						h.Fact("count", sh.Cmd("true", value())+"; printf x >>"+sh.Word(a.dir+"/out/reads"))
						h.Do(command.Read{Name: "use", Script: "true"})
					})
				})
				err := apply(a)
				if got := a.read("out/reads"); err != nil || mode == "a run" && got != "x" {
					t.Errorf("reads: %q; error: %v", got, err)
				}
			})
		}
	}
}

func TestFactWhoseProbeVariesIsReadAgainAfterAChange(t *testing.T) {
	for kind, value := range varyingValues() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.locally(p, "build", a.run("printf new >dist/app"))
				return a.onWeb(p, func(h *recipes.Host) {
					text, _ := h.Fact("text", sh.Cmd("true", value())+"; "+sh.Cmd("printf", a.read("dist/app")))
					h.Do(file.Content{Path: a.dir + "/out/app", Body: text})
				})
			})
			a.write("dist/app", "old")
			err := plainApply(a)
			if got := a.read("out/app"); err != nil || got != "new" {
				t.Errorf("the host has %q; error: %v", got, err)
			}
		})
	}
}

func TestRecipeThatCountsFailsOnlyForAnotherFileInAFact(t *testing.T) {
	for use, want := range map[string]string{
		"the file in the probe": "the fact text of web is out of date", "the count in the probe": "<nil>",
		"the file in the name": "asks for the fact a43b of web", "the count in the name": "<nil>",
	} {
		t.Run(use, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				count := func() string { return fmt.Sprint(recipes.Must(strconv.Atoi(a.read("dist/count"))) + 1) }
				a.onControlNode(p, "build", func(h *recipes.Host) {
					h.Do(file.Content{Path: a.dir + "/dist/count", Body: count()})
					h.Do(a.run("printf a43b >dist/app"))
				})
				return a.onWeb(p, func(h *recipes.Host) {
					value := count()
					if strings.HasPrefix(use, "the file") {
						value = a.read("dist/app")
					}
					if strings.HasSuffix(use, "name") {
						h.Fact(value, "true")
					} else {
						h.Fact("text", sh.Cmd("printf", value))
					}
					h.Do(command.Read{Name: "use", Script: "true"})
				})
			})
			a.write("dist/app", "old")
			a.write("dist/count", "41")
			err := plainApply(a)
			if !strings.Contains(fmt.Sprint(err), want) || a.read("dist/count") != "42" {
				t.Errorf("the count is %s; error: %v", a.read("dist/count"), err)
			}
		})
	}
}
