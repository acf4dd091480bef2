package convert

import (
	"fmt"
	"slices"
)

// Ansible evaluates a default that has templates wherever it is used, and Bind does so once. Unless
// that is equivalent, the field stays YAML, and is lazy.

func errLazy(name string) error { return fmt.Errorf("%s must be evaluated where it is used", name) }

// inputs returns what the default of a variable reads, directly or not.
func (u *unit) inputs(v *variable) uses {
	if v.written == nil || !v.written.HasTemplate() {
		return uses{}
	}
	return cached(u.inputsOf, v, func() uses { return u.closure(context{}, u.usesOf(*v.written)) })
}

// isLazy reports whether a variable's templates must be evaluated where it is used, because Bind
// could fail at them or come to another value.
func (u *unit) isLazy(v *variable) bool {
	all := u.inputs(v)
	if all.runtime != "" || all.fragile {
		return true
	}
	return len(all.names) > 0 && u.mayOmit(context{}, *v.written) || slices.ContainsFunc(all.names, func(name string) bool {
		return isRunState(name) || slices.Contains(slices.Concat(u.localNames, u.registered, []string{"hostvars", "groups", "vars", "item"}), name)
	})
}

// mayLack reports whether a variable that some templates need may be undefined.
func (u *unit) mayLack(all uses, name string) bool {
	v := u.find(name)
	return (v == nil || v.written == nil) && !isMagic(name) && !all.optional[name]
}

// mayBeUndefined reports whether a default may lack one of its inputs when it is bound.
func (u *unit) mayBeUndefined(v *variable) bool {
	all := u.inputs(v)
	return all.partial || slices.ContainsFunc(all.names, func(name string) bool { return u.mayLack(all, name) })
}

// upToDate returns an error unless a field has the value that its default would have at this place.
func (u *unit) upToDate(v *variable) error {
	for _, name := range u.inputs(v).names {
		if err := u.available(name); err != nil {
			return err
		}
		if input := u.find(name); input != nil {
			input.Type.Expose()
		}
	}
	return nil
}
