package lint

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansiblecore"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/spelling"
)

// moduleProblem says why the bridge cannot run a task's module, or returns "". Only an error
// names the task, so that one warning stands for all uses of a module.
func (k *check) moduleProblem(t *project.Task, certain bool) string {
	err := plugins.ErrUnknown
	if k.Bridge != nil {
		err = k.Bridge.Available(t.Action, t.Collections)
	}
	if err == nil || k.Simulated && !errors.Is(err, plugins.ErrUnknown) {
		return ""
	}
	problem := "the module " + t.Action
	if certain && t.Name != "" && errors.Is(err, ansiblecore.ErrMissing) {
		problem += fmt.Sprintf(" of the task %q", t.Name)
	}
	if _, native := k.modules[t.Module]; native || errors.As(err, new(*plugins.MissingCollection)) {
		return problem + " " + err.Error()
	}
	return problem + " " + err.Error() + spelling.Suggestion(spelling.Nearest(t.Module, k.names))
}

// lacksOriginal reports whether a simulation has to assume that Ansible's module supports the call.
func (k *check) lacksOriginal(t *project.Task) bool {
	if !k.Simulated || k.Bridge == nil {
		return false
	}
	err := k.Bridge.Available(t.Action, t.Collections)
	return err != nil && !errors.Is(err, plugins.ErrUnknown)
}

// lookupProblem says why a lookup, which may be "", cannot run, or returns "".
func (k *check) lookupProblem(name string) string {
	if name == "" || k.Lookup(name) && (k.Bridge == nil || k.Bridge.Own(plugins.Lookup, name) == "") {
		return ""
	}
	may, err := k.locate(plugins.Lookup, name)
	if may {
		return ""
	}
	return "the lookup " + name + " " + cmp.Or(err, plugins.ErrUnknown).Error()
}

// templatePlugin returns nil for the error about a filter or a test that the bridge may have.
func (k *check) templatePlugin(unsupported error) error {
	missing, _ := errors.AsType[jinja.NoPlugin](unsupported)
	kind := plugins.Filter
	if missing.Test {
		kind = plugins.Test
	}
	switch may, err := k.locate(kind, missing.Name); {
	case may:
		return nil
	case err != nil:
		return fmt.Errorf("%w; as a plugin, it %w", unsupported, err)
	}
	return unsupported
}

func (k *check) locate(kind plugins.Kind, name string) (bool, error) {
	if k.Bridge == nil || name == "" {
		return false, nil
	}
	_, may, err := k.Bridge.Locate(kind, name, nil)
	return may || k.Simulated && err != nil && !errors.Is(err, plugins.ErrUnknown), err
}
