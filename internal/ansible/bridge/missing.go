package bridge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// ErrNoPython is in the error of a module whose interpreter the host lacks. That is a fact about the host,
// so a playbook may handle it, as those do that install Python.
var ErrNoPython = errors.New("the host lacks Python")

// noPythonError has the module's name, and what the host's shell has said.
type noPythonError struct{ module, said string }

func (e noPythonError) Error() string {
	return fmt.Sprintf("%v, which the module %s needs (%s)", ErrNoPython, e.module, e.said)
}

func (noPythonError) Unwrap() error { return ErrNoPython }

// Hint implements tasks.Hinter.
func (noPythonError) Hint() string {
	return `install it in an earlier task, such as "package: {name: python3}", or set ansible_python_interpreter`
}

var pythonNotFound = lazyregexp.New(`\S*python\S*: (?:not found|command not found|No such file or directory)`)

// missingPython returns an error if a result says that the module's interpreter was not found.
func missingPython(name string, result module.Result) error {
	said := pythonNotFound().FindString(fmt.Sprintln(result["module_stderr"], result["module_stdout"]))
	if result["rc"] != int64(127) || said == "" {
		return nil
	}
	return noPythonError{name, said}
}

// Only Python can tell that an installed collection lacks a filter or a test.
var noSuchPlugin = lazyregexp.New(`^ansible-core \S+ has no module |(?:No (?:filter|test) named|Could not load) ['"]\w+\.\w+\.`)

// unmetNeed returns an error if a reply is a failure for something that the control node lacks. Lacking has
// the errors of such variables by name; the plugin has seen those as templates that fail.
func (m message) unmetNeed(lacking map[string]error) error {
	if noSuchPlugin().MatchString(m.Error) {
		return unmet.Mark(errors.New(m.Error))
	}
	if len(lacking) == 0 {
		return nil
	}
	var result struct {
		Failed bool
		Msg    string
	}
	_ = json.Unmarshal(m.Value, &result) // only a task has such a value
	for _, name := range slices.Sorted(maps.Keys(lacking)) {
		said := "the variable " + name + " cannot be evaluated" // see runtime.unmet
		if strings.Contains(m.Error, said) || result.Failed && strings.Contains(result.Msg, said) {
			return lacking[name]
		}
	}
	return nil
}

// usedNeed returns an error if a question shows that the plugin is evaluating one of those variables. Merely
// fetching one does no harm, and many plugins fetch all.
func (m message) usedNeed(lacking map[string]error) error {
	name, isSignal := strings.CutPrefix(strings.Join(m.Path, "."), "hrun_unmet_")
	if !isSignal {
		return nil
	}
	return lacking[name]
}

// unusable marks the error of an ansible-core that does not start or work, which is no better than none.
func unusable(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return err
	}
	return unmet.Mark(err)
}
