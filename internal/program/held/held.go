// Package held finds the secrets that recipes and roles hold outside a recipe's parameters.
//
// A run masks them in what it shows, like inferred secrets. They are not among the play's known secrets, on
// which digests and markers depend.
package held

import (
	"context"
	"reflect"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// large is the length from which a list or a map is searched only once in a build. The stages of thousands
// of hosts may share one table.
const large = 256

// Finder collects the secrets of one build. It is safe for concurrent use.
type Finder struct {
	found secret.Set

	mu       sync.Mutex
	plain    map[string]bool
	holds    map[position]bool
	searched map[collection]bool // the large ones
}

// position is a type, and whether an unexported field leads to it.
type position struct {
	of      reflect.Type
	private bool
}

// collection identifies a list or a map.
type collection struct {
	position
	start  any // a pointer, so that the address is not reused
	length int
}

// Of returns the finder of the build that the context belongs to.
func Of(ctx context.Context) *Finder {
	return program.PerBuild(ctx, struct{}{}, func() *Finder {
		return &Finder{plain: map[string]bool{}, holds: map[position]bool{}, searched: map[collection]bool{}}
	})
}

// Secrets returns those found so far. The list only grows at its end.
func (f *Finder) Secrets() []string { return f.found.All() }

// Exempt names a secret that equals a plain parameter. If it is ordinary text, later searches skip it.
// Otherwise it counts as found.
func (f *Finder) Exempt(text string) {
	if !isOrdinary(text) {
		f.found.Add(text)
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.plain[text] = true
}

// isOrdinary reports whether masking a text would also hide other output, as for the password "admin".
func isOrdinary(text string) bool { return len(secret.Named.Secrets(text)) == 0 }

// Search adds the secrets of a recipe or a role, except ordinary text that equals an exported string beside it.
//
// Other goroutines may be changing what its fields lead to, and roles may share large tables. So it reads only values
// whose type shows a secret or a role, no map behind an unexported field, and beside a lock only an exported secret.
func (f *Finder) Search(unit any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	s := search{Finder: f, plain: map[string]bool{}, small: map[collection]bool{}}
	secret.Walk(unit, s.visit)
	for _, text := range s.secrets {
		isPlain := s.plain[text] || f.plain[text]
		if !isPlain || !isOrdinary(text) {
			f.found.Add(text)
		}
	}
}

// search is one call of [Finder.Search].
type search struct {
	*Finder
	secrets []string
	plain   map[string]bool
	small   map[collection]bool // a value may contain itself
}

func (s *search) visit(part secret.Part) bool {
	v := part.Value
	at := position{v.Type(), !v.CanInterface()}
	switch {
	case v.Kind() == reflect.String && part.In != nil && part.Field.IsExported():
		s.plain[v.String()] = true
		return false
	case s.skips(part, at):
		return false
	case v.Kind() == reflect.Struct && usesLock(at.of):
		for _, index := range exportedSecrets(at.of) {
			field, err := v.FieldByIndexErr(index)
			if err == nil { // otherwise an embedded pointer is nil
				s.secrets = append(s.secrets, Reveal(field))
			}
		}
		return false
	case at.of == reflect.TypeFor[sh.Secret]():
		s.secrets = append(s.secrets, Reveal(v))
		return false
	case v.Kind() == reflect.Map || v.Kind() == reflect.Slice:
		return s.isNew(collection{at, v.UnsafePointer(), v.Len()})
	}
	return true
}

// skips reports whether the search leaves out a part and all that is in it.
func (s *search) skips(part secret.Part, at position) bool {
	if isEmbedded(part.Field) { // its exported fields count as those of the outer struct
		return isOfRun(at.of)
	}
	return part.Key || !s.mayHold(at)
}

func (s *search) isNew(c collection) bool {
	seen := s.small
	if c.length >= large {
		seen = s.searched
	}
	known := seen[c]
	seen[c] = true
	return !known
}

// mayHold reports whether a search can come to a secret from a position.
func (f *Finder) mayHold(at position) bool {
	may, known := f.holds[at]
	if !known {
		may = leadsToSecret(at, map[position]bool{})
		f.holds[at] = may
	}
	return may
}

func leadsToSecret(at position, seen map[position]bool) bool {
	if seen[at] {
		return false
	}
	seen[at] = true
	switch t := at.of; t.Kind() {
	case reflect.Interface:
		return isUnit(t)
	case reflect.Map:
		return !at.private && leadsToSecret(position{t.Elem(), false}, seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return leadsToSecret(position{t.Elem(), at.private}, seen)
	case reflect.Struct:
		return t == reflect.TypeFor[sh.Secret]() || !isShared(t) && hasFieldWithSecret(at, seen)
	}
	return false
}

func hasFieldWithSecret(at position, seen map[position]bool) bool {
	if usesLock(at.of) {
		return len(exportedSecrets(at.of)) > 0
	}
	for field := range at.of.Fields() {
		inner := position{field.Type, at.private || !isPublic(field)}
		promotes := isEmbedded(field) && !isOfRun(field.Type) && hasFieldWithSecret(inner, seen)
		if promotes || leadsToSecret(inner, seen) {
			return true
		}
	}
	return false
}

func isPublic(field reflect.StructField) bool {
	return field.IsExported() || isEmbedded(field)
}

// isEmbedded reports whether the exported fields of a field are promoted.
func isEmbedded(field reflect.StructField) bool {
	return field.Anonymous && field.Type.Kind() == reflect.Struct && field.Type != reflect.TypeFor[sh.Secret]()
}

// exportedSecrets returns the indexes of such fields, also of promoted ones. Unlike others, they are
// unlikely to be guarded by a lock.
func exportedSecrets(t reflect.Type) (indexes [][]int) {
	for _, field := range reflect.VisibleFields(t) {
		if field.IsExported() && field.Type == reflect.TypeFor[sh.Secret]() {
			indexes = append(indexes, field.Index)
		}
	}
	return indexes
}

// usesLock reports whether a struct contains a lock, or refers to one.
func usesLock(t reflect.Type) bool {
	for field := range t.Fields() {
		if field.Type.Kind() == reflect.Pointer && field.Type.Elem().PkgPath() == "sync" {
			return true
		}
	}
	return secret.HasLock(t)
}

// isShared reports whether a struct is not the data of a recipe or a role, but a client, or a part of
// the play or the inventory.
func isShared(t reflect.Type) bool {
	return isOfRun(t) || usesLock(t) && !isUnit(reflect.PointerTo(t))
}

func isOfRun(t reflect.Type) bool {
	module := strings.TrimSuffix(reflect.TypeFor[sh.Secret]().PkgPath(), "tasks/sh")
	return (t.PkgPath() == module+"recipes" || t.PkgPath() == module+"inventory") && !isUnit(reflect.PointerTo(t))
}

// isUnit reports whether a type has the method of a recipe or of a role.
func isUnit(t reflect.Type) bool {
	build, isRecipe := t.MethodByName("Build")
	on, isRole := t.MethodByName("On")
	return isRecipe && takes(build, "*recipes.Play") || isRole && takes(on, "*recipes.Host")
}

// takes compares the name of the last parameter's type, since package recipes imports this one.
func takes(method reflect.Method, name string) bool {
	n := method.Type.NumIn()
	return n > 0 && method.Type.In(n-1).String() == name
}

// Reveal returns the text of an [sh.Secret], even in an unexported field, where no method can be called.
func Reveal(v reflect.Value) string {
	text := v.FieldByName("value")
	if text.IsNil() {
		return ""
	}
	return text.Elem().String()
}
