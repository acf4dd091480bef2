package interp

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// readVarsFiles reads as many of the play's vars_files as it can.
func (w *walker) readVarsFiles(sc *scope) (err error) {
	w.files = nil
	for _, entry := range w.tree.VarsFiles {
		err = cmp.Or(err, w.readVarsFile(sc, entry))
	}
	w.compareVarsFiles(sc)
	return err
}

func (w *walker) readVarsFile(sc *scope, entry value.Node) error {
	k := keyword.Evaluator{View: w.variables(sc, nil)}
	var found string
	var missing error
	for _, name := range k.Strings(&entry) {
		found, missing = k.View.Find("vars", name)
		if missing == nil || isUnknown(missing) || errors.As(missing, new(jinja.Fatal)) {
			break
		}
	}
	if unknown, ok := errors.AsType[jinja.Unknown](missing); ok {
		w.changeVars(func(s vars.State) vars.State { return s.WithUnknownFile(unknown.Cause) })
		return nil
	}
	if k.Err != nil || missing != nil {
		return cmp.Or(k.Err, entry.Place.Errorf("%w", missing))
	}
	w.run.reads.VarsFile(found)
	read, err := asVariables(k.View.ReadYAML(found))
	describerOf(w).varsFile(read, k.View.Marks())
	w.files = append(slices.Clip(w.files), read)
	return err
}

// asVariables returns the mapping that was read from a file, which may be empty.
func asVariables(n value.Node, err error) (value.Node, error) {
	if err != nil || n.Kind == value.Null {
		return value.Node{Kind: value.Mapping}, err
	}
	if n.Kind != value.Mapping {
		return value.Node{Kind: value.Mapping}, n.Place.Errorf("variables must be a mapping, not %s", n.Kind)
	}
	return n, nil
}
