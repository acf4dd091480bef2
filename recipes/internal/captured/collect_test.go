package captured_test

import (
	"fmt"
	"strings"
	"sync"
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

func TestWarningIfAComparisonWouldRepeatACallback(t *testing.T) {
	var log strings.Builder
	_, warnings := simulate(t, func(p *recipes.Play) {
		var version string
		stage(p, "first", func(h *recipes.Host) {
			withOutput(h, func(output string) {
				version = output
				log.WriteString(output)
			})
		})
		use(p, version)
	})
	if log.String() != "abc" || !strings.Contains(warnings, "may set version") {
		t.Errorf("collected %q, with the warnings %q", &log, warnings)
	}
}
