package facts

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// secretsIn returns the secrets in the value of a fact, also those in unexported fields. Like
// [recipes.Host.Decode], it skips a field that equals a plain one, such as the password "admin" of the user
// "admin", unless the value declares it.
func secretsIn(value any) []sh.Secret {
	var declared, fields []sh.Secret
	plain := map[string]bool{}
	secret.Walk(value, func(part secret.Part) bool {
		v := part.Value
		inField := part.Name != "" || !v.CanInterface()
		switch {
		case v.Kind() == reflect.Interface:
			return true
		case v.Kind() == reflect.Pointer && v.IsNil():
			return false
		case v.Type() == reflect.TypeFor[sh.Secret]():
			if text := v.FieldByName("value"); !text.IsNil() { // no method can be called in an unexported field
				fields = append(fields, sh.NewSecret(text.Elem().String()))
			}
			return false
		case v.CanInterface() && v.Type().Implements(reflect.TypeFor[tasks.Secretive]()) && !(inField && v.IsZero()):
			declared = append(declared, v.Interface().(tasks.Secretive).Secrets()...)
		case v.Kind() == reflect.String && part.Field.IsExported() && v.CanInterface():
			plain[v.String()] = true
		}
		isShared := inField && v.Kind() == reflect.Pointer && secret.HasLock(v.Type().Elem())
		return !isShared
	})
	return append(declared, slices.DeleteFunc(fields, func(s sh.Secret) bool { return plain[s.Reveal()] })...)
}
