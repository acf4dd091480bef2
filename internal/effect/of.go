package effect

import (
	"fmt"
	"reflect"
	"slices"
)

// Undeclared stands for what a task that declares nothing reads and alters. Its name is the
// task's.
const Undeclared Kind = "undeclared"

type declarer interface{ Effects(got string) Effects }

// Of returns the effects of a task, and whether they are complete. If not, they include a
// resource of the kind [Undeclared], so a task that wraps this one can pass them on as they are.
//
// A task that only inherits the method from one that it embeds may have another probe, and do
// more. So it keeps the resources, but not the model.
func Of(task fmt.Stringer, got string) (e Effects, complete bool) {
	d, declares := task.(declarer)
	if declares {
		e = d.Effects(got)
	}
	if !declares || inherits(reflect.ValueOf(task), got, e) {
		own := Undeclared.Of(task.String())
		return Manages(own).and(e), false
	}
	return e, !slices.ContainsFunc(e.Alters, func(r Resource) bool { return r.Kind == Undeclared })
}

func (e Effects) and(other Effects) Effects {
	return Effects{Reads: slices.Concat(e.Reads, other.Reads), Alters: slices.Concat(e.Alters, other.Alters), traits: other.traits &^ (Confined | Isolated | NoDirectory)}
}

// inherits reports whether the effects are those of a task that this one embeds as a concrete
// type. Go cannot tell an inherited method from one that returns the same.
func inherits(task reflect.Value, got string, e Effects) bool {
	v := reflect.Indirect(task)
	if v.Kind() != reflect.Struct {
		return false
	}
	for field, f := range v.Fields() {
		if !field.Anonymous || f.Kind() == reflect.Interface || f.Kind() == reflect.Pointer && f.IsNil() {
			continue
		}
		if !f.CanInterface() { // its type is unexported, but may embed one that is not
			if inherits(f, got, e) {
				return true
			}
			continue
		}
		if inner, ok := f.Interface().(declarer); ok {
			if other := inner.Effects(got); slices.Equal(other.Reads, e.Reads) && slices.Equal(other.Alters, e.Alters) {
				return true
			}
		}
	}
	return false
}
