package interp

import (
	"reflect"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/project"
)

func TestEachFieldHasAChainRule(t *testing.T) {
	rules := map[string]int{}
	for _, r := range chainRules {
		if (r.limit == unlimited) != (r.applies == nil) {
			t.Errorf("%s: a limit and its condition go together", r.fields)
		}
		for name := range strings.FieldsSeq(r.fields) {
			rules[name]++
		}
	}
	for _, of := range []reflect.Type{reflect.TypeFor[project.Task](), reflect.TypeFor[project.Keywords](), reflect.TypeFor[project.Loop]()} {
		for i := range of.NumField() {
			name := of.Name() + "." + of.Field(i).Name
			if rules[name] != 1 {
				t.Errorf("%s is in %d of the chainRules, want 1: say whether commands may run ahead of a task that has it", name, rules[name])
			}
			delete(rules, name)
		}
	}
	for name := range rules {
		t.Errorf("%s is in the chainRules, but is not a field", name)
	}
}
