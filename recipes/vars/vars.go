// Package vars lets a Go role use the variables and the Jinja templates of an Ansible project
// as they are. [Bind] fills a struct from the variables, and [Render] renders a template:
//
//	type Role struct {
//		vars.Flat `prefix:"app_"`
//
//		Workers  int                                         // app_workers
//		Password sh.Secret `yaml:"db_password" hrun:"required"`
//	}
//
//	func (r Role) On(h *recipes.Host) error {
//		if err := vars.Bind(h, &r); err != nil {
//			return err
//		}
//		h.Do(file.Content{Path: "/etc/app.ini", Body: vars.Render(h, templates, "app.ini.j2", &r)})
//		return nil
//	}
//
// They evaluate Jinja as a playbook does, and so do [Eval] and [When], but while the play is built.
// Lookups, plugins and role_path work as in a role whose directory is that of the calling Go file.
// If a template reads a fact, hrun gathers Ansible's facts of that host and builds the play again.
// A function of [recipes.Host.After] can only use facts that were read outside it. In a test, give
// recipestest.BuildKnowing the fact "ansible_facts" as a JSON object.
//
// # Tags
//
// The value that a field has before Bind ranks like one in a role's defaults/main.yml. A nil
// pointer is undefined. Tags change that, and those of hrun combine with commas:
//
//	yaml:"NAME"      the variable's whole name
//	default:"YAML"   the default of a zero field, which may have templates
//	hrun:"required"  it must be set, and not be null or empty text
//	hrun:"fixed"     ranks like vars/main.yml: above the inventory, below parameters and -e
//	hrun:"assigned"  the role assigns it after Bind, like set_fact; zero is not a default
//	hrun:"deferred"  a value that is undefined or does not fit is an error of Need, not of Bind
//
// A default that starts with {{, or is not valid YAML, is text. A zero field that is named after a
// fact, such as `yaml:"ansible_os_family"`, has no default.
//
// # What templates see
//
// A field that has not changed since Bind is the variable itself, with its type, its nulls and the
// order of its keys. Other fields outrank all variables, as do those of a struct that was never
// bound. Go strings are never evaluated, unless they are [YAML].
package vars

import (
	"reflect"

	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
)

// Flat, embedded in a struct, makes each exported field a variable of its own, where a recipe's
// parameters are the keys of one variable. The names are those of inventory.ParameterName. The
// tag `prefix:"app_"` on Flat puts a prefix before all that have no yaml tag. A struct that embeds
// a flat one is a [Struct] too, and its own fields have no prefix.
//
// The tag `hrun:"exact"` on Flat marks a port, which must not see other values than its YAML did. Null
// is then an error unless it is the field's default, and so are omit and text such as "027" for an
// int. These tags on a field say what else it accepts:
//
//	hrun:"strict"  only a value of its own type: not "true" for a bool, or 80 for a string
//	hrun:"bool"    any scalar for a bool, as the filter bool does
//	hrun:"split"   text such as "a,b" for a list, as a module does
//
// A port's field with the tag `hrun:"loop=item"` is read in a loop, so its template must not read item.
// The tag `hrun:"loops"` on Flat says that all such fields are marked.
//
// "hrun recipes" lists the variables if the struct is the recipe, or one of its fields.
type Flat struct{ _ decode.FlatMarker }

func (*Flat) flat() {}

// Struct is a pointer to a struct that embeds [Flat], or the result of [Named].
type Struct interface{ flat() }

// YAML is a variable as it is written, for which there is no Go type. Its templates are evaluated
// only when something reads it, and [Bind] leaves such a field of a flat struct alone. It ranks as
// a default, unless the field is fixed, or assigned like include_vars. Empty text is undefined.
// Lines may be indented with tabs.
//
// Within another value, or from [Eval], it holds the evaluated value, which is not evaluated again.
type YAML string

// Rest, embedded in a struct within a variable, accepts and keeps the keys that have no field.
// Templates see the whole mapping in its original order. With or without Rest, a nil pointer in
// such a struct is a missing key.
type Rest struct {
	//lint:ignore U1000 package decode calls its unexported method
	kept
}

// kept gives the embedded field a name that is not exported.
type kept = decode.Rest

// Named returns one more variable, such as the item of a loop. It outranks the host's variables,
// and the structs before it in a list. A nil pointer is null.
func Named[T any](name string, value T) Struct {
	return named{scope.Named{Name: name, Value: reflect.ValueOf(&value).Elem()}}
}

type named struct{ scope.Named }

func (named) flat() {}
