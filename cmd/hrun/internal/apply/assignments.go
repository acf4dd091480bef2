package apply

import (
	"cmp"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// assignments splits the -e arguments into those that a plan may store and those with
// secrets, for which it returns only the variable names. @FILE is stored by path.
func (w *work) assignments(in *invocation.Invocation, byName *secretNames, extra []string) (kept, withheld []string, err error) {
	types, err := w.parameterTypes(in)
	if err != nil {
		return nil, nil, err
	}
	known, policy := in.Known(), outlet.Plan.Policy(outlet.Request{})
	sets := make([]extravars.Leaves, len(extra))
	private := map[string]bool{} // paths; a value that another -e overrides is a secret, too
	for i, assignment := range extra {
		if _, file := extravars.File(assignment); file {
			continue
		}
		sets[i], err = extravars.LeavesOf(assignment)
		if err != nil {
			return nil, nil, err
		}
		for path, value := range sets[i] {
			keys := strings.Split(path, extravars.Separator)
			private[path] = private[path] || value != "" && (secretAt(types[keys[0]], keys[1:]) || byName.has(keys, value)) ||
				reveals(value, known) || partOfSecret(value, known) || policy.Text(value) != value
		}
	}
	var omitted []string
	for i, assignment := range extra {
		if path, file := extravars.File(assignment); file {
			if path, err = filepath.Abs(path); err != nil {
				return nil, nil, err
			}
			kept = append(kept, "@"+path)
			continue
		}
		hidden := reveals(assignment, known) || slices.ContainsFunc(slices.Collect(maps.Keys(sets[i])), func(path string) bool { return private[path] })
		// Apply puts the omitted assignments last, which must not change the result.
		if !hidden && !slices.ContainsFunc(omitted, func(earlier string) bool { return orderMatters(earlier, assignment) }) {
			kept = append(kept, assignment)
			continue
		}
		set, err := extravars.Names(assignment)
		if err != nil {
			return nil, nil, err
		}
		omitted, withheld = append(omitted, assignment), append(withheld, set...)
	}
	slices.Sort(withheld)
	return kept, slices.Compact(withheld), nil
}

// parameterTypes returns the types of the recipes, by the variables that hold their
// parameters.
func (w *work) parameterTypes(in *invocation.Invocation) (map[string][]reflect.Type, error) {
	types := map[string][]reflect.Type{}
	for i, written := range w.names {
		r, err := in.Config.Catalog.Find(written)
		if err != nil {
			return nil, err
		}
		built := w.recipes[i]
		if named, ok := built.(recipes.Named); ok {
			built = named.Recipe
		}
		types[r.Variable()] = append(types[r.Variable()], cmp.Or(reflect.TypeOf(r.Defaults), reflect.TypeOf(built)))
	}
	return types, nil
}

// orderMatters reports whether one assignment overrides anything that the other sets.
func orderMatters(a, b string) bool {
	forward, err := extravars.LeavesOf(a, b)
	backward, err2 := extravars.LeavesOf(b, a)
	return err != nil || err2 != nil || !maps.Equal(forward, backward)
}

// reveals reports whether the text contains a secret, even one too short to be masked.
func reveals(text string, secrets []sh.Secret) bool {
	return text != sh.Masked && (runner.Mask(text, secrets...) != text ||
		slices.ContainsFunc(secrets, func(s sh.Secret) bool { return !s.IsZero() && strings.Contains(text, s.Reveal()) }))
}

// partOfSecret reports whether a recipe seems to have built a secret from the value, such
// as "Bearer VALUE". Shorter values occur in secrets by chance.
func partOfSecret(value string, secrets []sh.Secret) bool {
	const shortest = 8
	return len(value) >= shortest && slices.ContainsFunc(secrets, func(s sh.Secret) bool { return strings.Contains(s.Reveal(), value) })
}
