package lint

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// Report returns the certain findings as an error, and a labeled warning for each problem among the others.
// The plugins that need the same thing share one message. Unless it is detailed, so do the modules that are
// missing only for some systems.
func Report(findings []Finding, detailed bool) (warnings []string, err error) {
	var certain, possible []Finding
	var modules []string
	for _, f := range findings {
		switch {
		case f.Certain:
			certain = append(certain, f)
		case f.Kind != warning.OtherSystem || detailed:
			possible = append(possible, f)
		case !slices.Contains(modules, f.plugin):
			modules = append(modules, f.plugin)
		}
	}
	var errs []error
	for _, f := range merge(slices.Concat(certain, possible)) {
		if f.Certain {
			errs = append(errs, f)
		} else {
			warnings = append(warnings, f.Kind.Label("the run fails if it reaches one of these: "+f.Error()))
		}
	}
	if len(modules) > 0 {
		warnings = append(warnings, warning.OtherSystem.Labelf("tasks for some systems need modules that are not installed: %s; see --syntax-check", strings.Join(modules, ", ")))
	}
	return warnings, errors.Join(errs...)
}

// merge returns one finding for each group, and says only once how to install ansible-core.
func merge(findings []Finding) (merged []Finding) {
	var keys []Finding
	groups := map[Finding][]Finding{}
	for _, f := range findings {
		key := groupOf(f)
		if groups[key] == nil {
			keys = append(keys, key)
		}
		groups[key] = append(groups[key], f)
	}
	advised := false
	for _, key := range keys {
		f := groups[key][0]
		if advised {
			f.Problem = strings.Replace(f.Problem, ansiblecore.ErrMissing.Error(), "needs ansible-core", 1)
		}
		advised = advised || f.need == core
		f.Problem += rest(groups[key])
		merged = append(merged, f)
	}
	return merged
}

// groupOf returns what the findings of one message have in common.
func groupOf(f Finding) Finding {
	switch {
	case f.need != "" && f.plugin != "":
		return Finding{Kind: f.Kind, need: f.need}
	case f.need == "" && f.Certain:
		return f
	}
	return Finding{Kind: f.Kind, Problem: f.Problem}
}

// maxNamed is how many more plugins a message names.
const maxNamed = 5

// rest describes the findings of a group after the first.
func rest(group []Finding) string {
	var others []string
	for _, f := range group {
		if f.plugin != group[0].plugin && !slices.Contains(others, f.plugin) {
			others = append(others, f.plugin)
		}
	}
	switch more := len(group) - 1; {
	case more == 0:
		return ""
	case len(others) == 0:
		return fmt.Sprintf(" (and %d more)", more)
	case len(others) > maxNamed:
		return fmt.Sprintf(" (and %d more, such as %s; --syntax-check lists all)", more, strings.Join(others[:maxNamed], ", "))
	default:
		return fmt.Sprintf(" (and %d more, with %s)", more, strings.Join(others, ", "))
	}
}
