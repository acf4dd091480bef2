package runner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

var lastPort int // the mistake that these tests look for

func nextPort() string {
	lastPort++
	return fmt.Sprint(8000 + lastPort)
}

func TestCounterInAPackageVariable(t *testing.T) {
	t.Parallel()
	const symptom = "runner/packagevars_test.go:18: each call of Build adds to the variable lastPort"
	for _, use := range []string{"at once", "with a fact", "in a deferred task"} {
		site := recipe(func(p *recipes.Play) error {
			port := nextPort()
			return p.On("web", asRole(func(h *recipes.Host) {
				task := file.Content{Path: h.Connection.State + "/out", Body: port}
				switch use {
				case "at once":
					h.Do(task)
				case "with a fact":
					if _, known := facts.Architecture().Of(h); known {
						h.Do(task)
					}
				default:
					facts.Use(h, facts.Architecture(), h.Host, "port", func(facts.Machine) (tasks.Task, error) { return task, nil })
				}
			}))
		})
		result, err := runner.New(clientHosts(t, "web"), runner.Options{}).Apply(t.Context(), site)
		if err != nil || len(result.Warnings) != 1 || !strings.Contains(result.Warnings[0], symptom) {
			t.Errorf("%s: warnings: %q; error: %v", use, result.Warnings, err)
		}
		inv := clientHosts(t, strictWeb)
		_, err = runner.New(inv, runner.Options{}).Apply(t.Context(), site)
		if !strings.Contains(fmt.Sprint(err), "build-state") || clientOut(inv) != "" {
			t.Errorf("%s, strict: the host has %q; error: %v", use, clientOut(inv), err)
		}
	}
}

var builtHosts []string // only for a log

func TestPackageVariableThatNoTaskGets(t *testing.T) {
	t.Parallel()
	site := recipe(func(p *recipes.Play) error {
		return p.On("web", asRole(func(h *recipes.Host) {
			builtHosts = append(builtHosts, h.Name)
			t.Log(builtHosts)
			writeOut(h, "one")
		}))
	})
	result, err := runner.New(clientHosts(t, strictWeb), runner.Options{}).Apply(t.Context(), site)
	if err != nil || len(result.Warnings) > 0 {
		t.Errorf("warnings: %q; error: %v", result.Warnings, err)
	}
}
