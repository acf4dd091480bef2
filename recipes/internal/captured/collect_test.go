package captured_test

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

func TestHelpersCollectOnceForTheProgram(t *testing.T) {
	var kept struct{ calls, list, fresh []string }
	report := func(output string) { kept.calls = append(kept.calls, output) }
	refusal, warnings := simulate(t, func(p *recipes.Play) {
		kept.fresh = nil
		var later string
		stage(p, "first", func(h *recipes.Host) {
			withOutput(h, report)
			appendTo(h, &kept.list)
			appendTo(h, &kept.fresh)
			readInto(h, &later)
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Do(script("use", later))
				return nil
			})
		})
	})
	if fmt.Sprint(kept) != "{[abc] [abc] [abc]}" || refusal+warnings != "" {
		t.Errorf("collected %q, with %q", kept, refusal+warnings)
	}
}

func TestValuesThatMethodsKeepOrReset(t *testing.T) {
	var rows sync.Map
	var log strings.Builder
	refusal, warnings := simulate(t, func(p *recipes.Play) {
		log.Reset()
		row := &release{}
		stage(p, "first", func(h *recipes.Host) {
			readInto(h, &row.name)
			rows.Store(h.Name, row)
			withOutput(h, func(output string) { log.WriteString(output) })
		})
		use(p, "")
	})
	row, _ := rows.Load("a")
	if fmt.Sprint(row) != "&{abc}" || log.String() != "abc" || refusal+warnings != "" {
		t.Errorf("collected %v and %q, with %q", row, &log, refusal+warnings)
	}
}

func TestComparisonLeavesWhatTheBuildResets(t *testing.T) {
	var found struct{ versions []string }
	refusal, warnings := simulate(t, func(p *recipes.Play) {
		found.versions = nil
		var last string
		stage(p, "first", func(h *recipes.Host) {
			withOutput(h, func(output string) {
				last = output
				found.versions = append(found.versions, output)
			})
		})
		use(p, last == "other")
	})
	if fmt.Sprint(found.versions) != "[abc]" || refusal+warnings != "" {
		t.Errorf("collected %q, with %q", found.versions, refusal+warnings)
	}
}

func TestValueThatAfterSetsBesideOtherEffects(t *testing.T) {
	var trace strings.Builder
	var state struct {
		tag  string
		tags map[string]string
		last atomic.Value
	}
	for name, r := range map[string]recipe{
		"callback that also writes": func(p *recipes.Play) {
			var version string
			stage(p, "first", func(h *recipes.Host) {
				withOutput(h, func(output string) {
					version = output
					trace.WriteString(output)
				})
			})
			use(p, version)
		},
		"method of another package": func(p *recipes.Play) {
			text := bytes.NewBufferString("v")
			stage(p, "first", func(h *recipes.Host) {
				withOutput(h, func(output string) { text.WriteString(output) })
			})
			use(p, text.String())
		},
		"method value of another package": func(p *recipes.Play) {
			source := strings.NewReader("")
			stage(p, "first", func(h *recipes.Host) {
				withOutput(h, source.Reset)
			})
			use(p, source.Len())
		},
		"atomic value": func(p *recipes.Play) {
			stage(p, "first", func(h *recipes.Host) {
				withOutput(h, func(output string) { state.last.Store(output) })
			})
			use(p, state.last.Load())
		},
		"field with a default": func(p *recipes.Play) {
			state.tag = "latest"
			stage(p, "first", func(h *recipes.Host) { readInto(h, &state.tag) })
			use(p, state.tag)
		},
		"map that the build makes": func(p *recipes.Play) {
			state.tags = map[string]string{}
			stage(p, "first", func(h *recipes.Host) {
				withOutput(h, func(output string) { state.tags[h.Name] = output })
			})
			use(p, state.tags["a"])
		},
	} {
		t.Run(name, func(t *testing.T) {
			refusal, warnings := simulate(t, r)
			if !strings.Contains(refusal, "a function of After has set") {
				t.Errorf("refusal: %q; warnings: %q", refusal, warnings)
			}
		})
	}
}
