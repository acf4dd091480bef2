package recipes

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/reuse"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// decodeShared decodes a variable, and warns if the host thereby keeps a value of another; see [reuse.Decodings].
func (h *Host) decodeShared(caller program.Caller, variable string, into any) error {
	target := reflect.ValueOf(into)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		return h.Host.Decode(variable, into)
	}
	ctx := h.play.Context()
	fields := decodedFields(variable, target.Elem())
	inherited, end := reuse.DecodingsOf(ctx).Begin(reuse.Site{Caller: caller, Name: variable}, h.Name, fields)
	err := h.Host.Decode(variable, into)
	end()
	inherited = slices.DeleteFunc(inherited, func(i reuse.Inherited) bool { return !equalValues(fields[i.Index].Value, i.Value) })
	if err != nil || len(inherited) == 0 || !program.BuildOf(ctx).Selects(h.Name) {
		return err
	}
	for _, name := range h.unsetAmong(inherited, variable, target.Type().Elem()) {
		h.play.Warn("%s", reuse.InheritedWarning(caller, name))
	}
	return nil
}

// unsetAmong returns the names of the fields that keep their defaults in a new target.
func (h *Host) unsetAmong(inherited []reuse.Inherited, variable string, of reflect.Type) (names []string) {
	defer func() { _ = recover() }() // an UnmarshalText may need what the role has put into the real target
	target := reflect.New(of)
	fields := decodedFields(variable, target.Elem())
	for _, i := range inherited {
		fields[i.Index].Value.Set(i.Default)
	}
	_ = h.Host.Decode(variable, target.Interface()) // it may lack a required field that the real one had
	for _, i := range inherited {
		if f := fields[i.Index]; equalValues(f.Value, i.Default) {
			names = append(names, f.Name)
		}
	}
	return names
}

func equalValues(a, b reflect.Value) bool { return reflect.DeepEqual(a.Interface(), b.Interface()) }

// decodedFields returns the parts of a target that a variable sets one by one.
func decodedFields(name string, target reflect.Value) (all []reuse.Field) {
	if !decode.IsGroup(target.Type()) {
		return []reuse.Field{{Name: name, Value: target}}
	}
	for f, field := range target.Fields() {
		key, isNamed := decode.FieldName(f)
		switch {
		case isNamed:
			all = append(all, decodedFields(name+"."+key, field)...)
		case f.Anonymous && decode.IsGroup(f.Type):
			all = append(all, decodedFields(name, field)...)
		}
	}
	return all
}
