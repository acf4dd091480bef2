package lint

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansiblecore"
	"github.com/hrun-dev/hrun/internal/warning"
)

// Report returns the certain findings as an error, and a labeled warning for each problem among the others.
// Unless it is detailed, the modules that are missing only for some systems share one warning.
func Report(findings []Finding, detailed bool) (warnings []string, err error) {
	var errs []error
	var problems, modules []string
	byProblem := map[string][]Finding{}
	for _, f := range findings {
		switch {
		case f.Certain:
			errs = append(errs, f)
		case f.Kind == warning.OtherSystem && !detailed:
			if !slices.Contains(modules, f.module) {
				modules = append(modules, f.module)
			}
		default:
			key := f.Kind.Label(f.Problem)
			if byProblem[key] == nil {
				problems = append(problems, key)
			}
			byProblem[key] = append(byProblem[key], f)
		}
	}
	advice := ansiblecore.ErrMissing.Error()
	advised := false
	for _, problem := range problems {
		first := byProblem[problem][0]
		text := "the run fails if it reaches one of these: " + first.Error()
		if advised {
			text = strings.Replace(text, advice, "needs ansible-core", 1)
		}
		advised = advised || strings.Contains(problem, advice)
		if more := len(byProblem[problem]) - 1; more > 0 {
			text += fmt.Sprintf(" (and %d more)", more)
		}
		warnings = append(warnings, first.Kind.Label(text))
	}
	if len(modules) > 0 {
		warnings = append(warnings, warning.OtherSystem.Labelf("tasks for some systems need modules that are not installed: %s; see --syntax-check", strings.Join(modules, ", ")))
	}
	return warnings, errors.Join(errs...)
}
