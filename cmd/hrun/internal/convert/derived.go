package convert

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/value"
)

// Ansible evaluates a default that has templates wherever it is used, and Bind does so once. Such a
// field is kept up to date with Rebind if that is equivalent. Otherwise it stays YAML, and is lazy.

func errLazy(name string) error { return fmt.Errorf("%s must be evaluated where it is used", name) }

// inputs returns what the default of a variable reads, directly or not.
func (u *unit) inputs(v *variable) uses {
	if v.written == nil || !v.written.HasTemplate() {
		return uses{}
	}
	return cached(u.inputsOf, v, func() uses { return u.closure(context{}, u.usesOf(*v.written)) })
}

// changes reports whether the role gives a variable another value.
func (u *unit) changes(name string) bool {
	v := u.find(name)
	return v != nil && v.assigned || u.is(dynamic, name)
}

// isLazy reports whether a variable's templates must be evaluated where it is used, because Bind
// could fail at them or come to another value.
func (u *unit) isLazy(v *variable) bool {
	all := u.inputs(v)
	if u.is(lazy, v.Name) || all.runtime != "" || all.fragile || all.partial && v.assigned {
		return true
	}
	return len(all.names) > 0 && u.mayOmit(context{}, *v.written) || slices.ContainsFunc(all.names, func(name string) bool {
		if isRunState(name) || slices.Contains(slices.Concat(u.localNames, u.registered, []string{"hostvars", "groups", "vars", "item"}), name) {
			return true
		}
		other := u.find(name)
		if !u.changes(name) {
			return v.assigned && u.mayLack(all, name)
		} else if v.assigned || other == nil || other.Type.Kind == shape.Opaque {
			return true
		}
		// A placeholder may not suit what is done with the real value, and a field cannot be null.
		return slices.ContainsFunc(other.values, func(n value.Node) bool { return n.Kind == value.Null }) ||
			all.computes && other.written != nil && other.written.Text == "" && len(other.written.Items)+len(other.written.Pairs) == 0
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
	return all.partial || slices.ContainsFunc(all.names, func(name string) bool { return u.mayLack(all, name) || all.selects && u.changes(name) })
}

// upToDate returns an error unless a field has the value that its default would have at this place.
func (u *unit) upToDate(c context, v *variable) error {
	if u.stale[v.Name] {
		return errLazy(v.Name)
	}
	for _, name := range u.inputs(v).names {
		if err := u.available(name); err != nil {
			return err
		}
		u.freeze(c, name)
		if u.find(name) != nil {
			u.find(name).Type.Expose()
			u.observe(c, u.find(name))
		}
	}
	return nil
}

// outdate notes that the fields whose defaults read a variable no longer have their values.
func (u *unit) outdate(name string) {
	for _, v := range u.variables {
		if slices.Contains(u.inputs(v).names, name) && !u.isLazy(v) {
			u.stale[v.Name] = true
		}
	}
}

// rebind returns the statement that updates the outdated fields, if Go reads any.
func (u *unit) rebind() (code string) {
	for name := range u.stale {
		if slices.Contains(u.previous.log.reads, name) {
			code = "vars.Rebind(h, " + u.self() + ")\n"
		}
	}
	clear(u.stale)
	return code
}
