package describe

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/inventory"
)

// plain returns a parameter's name without the brackets of lists, which a shell would expand.
func plain(name string) string { return strings.ReplaceAll(name, "[]", "") }

// section returns the parameter of that name and those below it. The name may start with the
// recipe's variable, as it does after -e.
func section(r catalog.Recipe, all []parameter.Parameter, name string) ([]parameter.Parameter, error) {
	name = strings.TrimSuffix(plain(name), ".")
	short := strings.TrimPrefix(name, r.Variable()+".")
	for _, name := range []string{name, short} {
		found := slices.DeleteFunc(slices.Clone(all), func(p parameter.Parameter) bool { return !strings.HasPrefix(plain(p.Name)+".", name+".") })
		if len(found) > 0 {
			return found, nil
		}
	}
	return nil, &cmderr.SourceError{Path: r.Name, Why: fmt.Sprintf("unknown parameter %q%s", name, suggest(all, short))}
}

// suggest returns the end of the message about an unknown name.
func suggest(all []parameter.Parameter, name string) string {
	var names, elsewhere []string
	for _, p := range all {
		names = append(names, plain(p.Name))
		if strings.HasSuffix(plain(p.Name), "."+name) {
			elsewhere = append(elsewhere, fmt.Sprintf("%q", plain(p.Name)))
		}
	}
	if elsewhere != nil {
		return " (did you mean " + strings.Join(elsewhere, " or ") + "?)"
	}
	for parent := name; ; { // the deepest that exists
		parent = parent[:max(strings.LastIndexByte(parent, '.'), 0)]
		prefix := strings.TrimPrefix(parent+".", ".")
		var children []string
		for _, n := range names {
			if child, ok := strings.CutPrefix(n, prefix); ok && !strings.Contains(child, ".") {
				children = append(children, child)
			}
		}
		wrong, _, _ := strings.Cut(strings.TrimPrefix(name, prefix), ".")
		switch near := inventory.Nearest(wrong, children); {
		case near != "" && near != wrong:
			return fmt.Sprintf(" (did you mean %q?)", prefix+near)
		case parent == "":
			return "; the recipe has " + strings.Join(children, ", ")
		case children != nil:
			return "; " + parent + " has " + strings.Join(children, ", ")
		}
	}
}

// topSections returns the top-level parameters that have others below them.
func topSections(all []parameter.Parameter) (names []string) {
	for _, p := range all {
		if top, _, nested := strings.Cut(plain(p.Name), "."); nested {
			names = append(names, top)
		}
	}
	return slices.Compact(names)
}
