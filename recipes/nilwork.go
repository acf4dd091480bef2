package recipes

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

var errNilTask = errors.New("the task is nil")

// isNil reports whether a value is nil, or a nil pointer that makes use panic. Some types work without a receiver.
func isNil(v any, use func()) (is bool) {
	if r := reflect.ValueOf(v); r.Kind() != reflect.Pointer || !r.IsNil() {
		return v == nil
	}
	defer func() {
		recovered := recover()
		is = recovered != nil
	}()
	use()
	return false
}

func isNilTask(t tasks.Task) bool {
	if d, ok := t.(Delegated); ok && d.Task != nil { // otherwise Validate reports it
		t = d.Task
	}
	return isNil(t, func() { _, _ = t.String(), t.Probe() })
}

func isNilAction(a tasks.Action) bool {
	_, a = program.UserOf(a)
	return isNil(a, func() { _, _ = a.Do(), a.Paid() })
}

// nilInRollings returns an error if one of the host's rolling updates has a nil task.
func (h *Host) nilInRollings() error {
	all := h.rollings()
	for _, of := range slices.Sorted(maps.Keys(all)) {
		if slices.ContainsFunc(all[of].enclosing(), isNilTask) {
			return fmt.Errorf("rolling update %q: a task in Before, After or Gate is nil", all[of].Name)
		}
	}
	return nil
}
