package runner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
)

// taggedRelease has two stages that upload files for one migration. Only the version in its script can differ.
func (l releases) taggedRelease(version, file string) recipe {
	return func(p *recipes.Play) error {
		for _, stage := range []string{"install", "configure"} {
			p.Stage(stage, l.host, asRole(func(h *recipes.Host) {
				l.add(l, h, version)
				h.Task(l.upload(stage + "-extra")).Notify(h.Handlers...).Tags("extra")
				h.Task(l.upload(stage + file)).Notify(h.Handlers...)
			}))
		}
		return nil
	}
}

func TestFixIsKnownWhateverTheFilter(t *testing.T) {
	t.Parallel()
	noExtra := recipes.Filter{SkipTags: []string{"extra"}}
	for kind, add := range map[string]func(releases, *recipes.Host, string){
		"typed": func(l releases, h *recipes.Host, version string) { h.Handler("migrate", l.migration(version)) },
		"YAML": func(l releases, h *recipes.Host, version string) {
			playbook.Handler(h, fmt.Sprintf("{name: migrate, shell: %q}", string(l.migration(version).Script)))
		},
		"rolling update": func(l releases, h *recipes.Host, version string) {
			h.RollingUpdate(&recipes.Rolling{Name: "deploy", After: []tasks.Task{l.migrate(version)}})
		},
	} {
		for name, c := range map[string]struct {
			failed, next recipes.Filter
			file         string // of the next run; another one makes it a namesake
		}{
			"tags, then all":  {failed: noExtra},
			"all, then tags":  {next: noExtra},
			"first stage":     {failed: recipes.Filter{Stages: []string{"install"}}},
			"second stage":    {failed: recipes.Filter{Stages: []string{"configure"}}},
			"a namesake":      {failed: noExtra, file: "-other"},
			"tagged namesake": {failed: noExtra, next: noExtra, file: "-other"},
		} {
			t.Run(kind+"/"+name, func(t *testing.T) {
				t.Parallel()
				l := releases{newLab(t, "a"), add}
				l.write("a", "locked-broken", "")
				_, err := l.client(runner.Options{Filter: c.failed}).Apply(t.Context(), l.taggedRelease("broken", ""))
				if err == nil {
					t.Fatal("the migration has not failed")
				}
				result, err := l.client(runner.Options{Filter: c.next}).Apply(t.Context(), l.taggedRelease("fixed", c.file))
				if hasCopy := strings.Contains(fmt.Sprint(result.Warnings), "stays pending"); err != nil || hasCopy != (c.file != "") {
					t.Errorf("warnings: %q, error: %v", result.Warnings, err)
				}
				if c.file == "" {
					l.expectNothingPending()
				}
			})
		}
	}
}
