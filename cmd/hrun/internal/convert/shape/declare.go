package shape

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/inventory"
)

// Types names and declares the structs of a package.
type Types struct {
	Names *gocode.Names // of the package
	named []*Type
}

// Go returns how a concrete type is written. A struct that has no name yet is called after the hint.
func (all *Types) Go(t *Type, hint string) string {
	switch {
	case t.IsMap():
		return "map[string]vars.YAML"
	case t.Kind == List && t.Counted && !t.Item.Concrete():
		return "[]vars.YAML"
	}
	switch t.Kind {
	case List:
		return "[]" + all.Go(t.Item, singular(hint))
	case Struct:
		if t.name == "" && t.Closed {
			t.name = all.Names.Take(true, gocode.Unexported(hint), gocode.Unexported(hint+" item"))
		} else if t.name == "" {
			t.name = all.Names.Take(true, gocode.Exported(hint), gocode.Exported(hint+" item"))
		}
		if !slices.Contains(all.named, t) {
			all.named = append(all.named, t)
		}
		return t.name
	}
	return map[Kind]string{Text: "string", Int: "int", Bool: "bool", Mode: "fs.FileMode"}[t.Kind]
}

func singular(name string) string {
	for _, ending := range [][2]string{{"ies", "y"}, {"sses", "ss"}, {"ss", "ss"}, {"s", ""}} {
		if stem, ok := strings.CutSuffix(name, ending[0]); ok {
			return stem + ending[1]
		}
	}
	return strings.TrimSuffix(name, "_list")
}

// Field returns the Go name of a key of a struct.
func (t *Type) Field(key string) string {
	var names gocode.Names
	names.Reserve("Rest")
	for _, s := range t.Keys {
		if name := names.Take(false, gocode.Exported(s.Name)); s.Name == key {
			return name
		}
	}
	return ""
}

// Tag returns the tag of a field for a variable or a key, with a leading blank, or "". The default
// may be empty.
func Tag(field, prefix, name, byDefault string, options ...string) string {
	var all []string
	if implied, _ := inventory.ParameterName(reflect.StructField{Name: field, Type: reflect.TypeFor[string]()}); prefix+implied != name {
		all = append(all, "yaml:"+strconv.Quote(name))
	}
	if len(options) > 0 {
		all = append(all, "hrun:"+strconv.Quote(strings.Join(options, ",")))
	}
	if byDefault != "" {
		all = append(all, "default:"+strconv.Quote(byDefault))
	}
	if all == nil {
		return ""
	}
	return " " + gocode.String(strings.Join(all, " ")).Code
}

// Declare returns the declarations of the structs that code uses, with the fields that it uses.
func (all *Types) Declare(code string) (declarations string) {
	used, done := gocode.Identifiers(code), map[*Type]bool{}
	for i := 0; i < len(all.named); i++ {
		t := all.named[i]
		if !used[t.name] || done[t] || t.Kind != Struct {
			continue
		}
		var fields string
		if !t.Closed {
			fields = "vars.Rest\n"
		}
		for _, s := range t.Keys {
			field := t.Field(s.Name)
			if !s.Type.Concrete() && !s.Pointer() || !used[field] && !used["."+field] {
				continue
			}
			typ, options := "vars.YAML", []string{}
			if s.Type.Concrete() {
				typ = all.Go(s.Type, s.Name)
			}
			if s.Pointer() {
				typ = "*" + typ
			} else if !t.Closed {
				options = []string{"required"}
			}
			if !t.Closed && s.Type.Concrete() {
				options = append(options, s.Type.Options()...)
			}
			fields += field + " " + typ + Tag(field, "", s.Name, "", options...) + "\n"
		}
		about := "has the keys that the tasks read. Templates also see the others"
		if t.Closed {
			about = "is an item of a loop"
		}
		declarations += fmt.Sprintf("\n// %s %s.\ntype %[1]s struct {\n%[3]s}\n", t.name, about, fields)
		for name := range gocode.Identifiers(fields) {
			used[name] = true
		}
		done[t], i = true, -1 // its fields may use an earlier one
	}
	return declarations
}
