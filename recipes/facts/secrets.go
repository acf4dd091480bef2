package facts

import (
	"reflect"

	"github.com/hrun-dev/hrun/internal/program/held"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// secretsIn returns the secrets in the value of a fact, also those in unexported fields.
func secretsIn(value any) (all []sh.Secret) {
	secret.Walk(value, func(part secret.Part) bool {
		v := part.Value
		inField := part.Name != "" || !v.CanInterface()
		switch {
		case v.Kind() == reflect.Interface:
			return true
		case v.Kind() == reflect.Pointer && v.IsNil():
			return false
		case v.Type() == reflect.TypeFor[sh.Secret]():
			if !v.IsZero() {
				all = append(all, sh.NewSecret(held.Reveal(v)))
			}
			return false
		case v.CanInterface() && v.Type().Implements(reflect.TypeFor[tasks.Secretive]()) && !(inField && v.IsZero()):
			all = append(all, v.Interface().(tasks.Secretive).Secrets()...)
		}
		isShared := inField && v.Kind() == reflect.Pointer && secret.HasLock(v.Type().Elem())
		return !isShared
	})
	return all
}
