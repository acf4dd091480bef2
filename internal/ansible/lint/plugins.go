package lint

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// core is the [Finding.need] for ansible-core.
const core = "ansible-core"

// finding returns the finding for an error, which may say that a plugin needs something to be installed.
func finding(at value.Place, plugin, problem string, err error) Finding {
	f := Finding{Place: at, Problem: problem, plugin: lastPart(plugin)}
	if missing, ok := errors.AsType[*plugins.MissingCollection](err); ok {
		f.need = missing.Name
	} else if errors.Is(err, ansiblecore.ErrMissing) {
		f.need = core
	}
	return f
}

func lastPart(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

// bridged checks a call of a module that hrun does not implement. It suggests another name only if
// ansible-core does not know this one either, or if it is plainly mistyped.
func (k *check) bridged(v walk.Visit, certain bool) {
	k.survey.module(v, v.Action, "")
	err := plugins.ErrUnknown
	if k.Bridge != nil {
		err = k.Bridge.Available(v.Action, v.Collections)
	}
	if err == nil && certain && k.Bridge.Standalone(v.Action, v.Collections) == "" {
		k.try(v.Place, python.Tasks)
	}
	isUnknown := errors.Is(err, plugins.ErrUnknown)
	if err == nil || k.Simulated && !isUnknown {
		return
	}
	f := finding(v.Place, v.Action, "the module "+v.Action, err)
	if certain && v.Name != "" && f.need == core {
		f.Problem += fmt.Sprintf(" of the task %q", v.Name)
	}
	f.Problem += " " + err.Error()
	if nearest := spelling.Nearest(v.Module, k.names); isUnknown || f.need == core && isMistyped(v.Module, nearest) {
		f.Problem += spelling.Suggestion(nearest)
	}
	if !isUnknown && !certain && k.isForSomeSystems(v) {
		f.Kind = warning.OtherSystem
	}
	k.record(f, certain)
}

// isMistyped reports whether a name differs from a near one only in the order or the doubling of letters.
func isMistyped(name, near string) bool {
	return name != near && strings.Trim(name, near) == "" && strings.Trim(near, name) == ""
}

// lacksOriginal reports whether a simulation has to assume that Ansible's module supports the call.
func (k *check) lacksOriginal(t *project.Task) bool {
	if !k.Simulated || k.Bridge == nil {
		return false
	}
	err := k.Bridge.Available(t.Action, t.Collections)
	return err != nil && !errors.Is(err, plugins.ErrUnknown)
}

// lookup returns nothing for "", and for a lookup that hrun runs itself.
func (k *check) lookup(name string, certain bool) []problem {
	if name == "" || k.Lookup(name) && (k.Bridge == nil || k.Bridge.Own(plugins.Lookup, name) == "") {
		return nil
	}
	may, err := k.locate(plugins.Lookup, name)
	p := problem{certain: certain, kind: plugins.Lookup, plugin: name, cause: err}
	if !may {
		p.text = "the lookup " + name + " " + cmp.Or(err, plugins.ErrUnknown).Error()
	}
	return []problem{p}
}

// templatePlugin takes the error about a filter or a test that hrun lacks.
func (k *check) templatePlugin(s source, unsupported error, certain bool) problem {
	missing, _ := errors.AsType[jinja.NoPlugin](unsupported)
	p := s.problem(unsupported, certain)
	p.kind = filterOrTest(missing.Test)
	p.plugin = missing.Name
	switch may, err := k.locate(p.kind, p.plugin); {
	case may:
		p.text = ""
	case err != nil:
		p.text = fmt.Sprintf("the %s %s %v", p.kind, p.plugin, err)
		p.cause = err
	}
	return p
}

func filterOrTest(isTest bool) plugins.Kind {
	if isTest {
		return plugins.Test
	}
	return plugins.Filter
}

func (k *check) locate(kind plugins.Kind, name string) (bool, error) {
	if k.Bridge == nil || name == "" {
		return false, nil
	}
	_, may, err := k.Bridge.Locate(kind, name, nil)
	return may || k.Simulated && err != nil && !errors.Is(err, plugins.ErrUnknown), err
}
