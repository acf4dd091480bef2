package distributed

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// choice is the fields of a struct that are described: only those named, or all others.
type choice struct {
	only  bool
	names []string
}

// choices leaves out what differs between processes, and what [Digest] visits separately. So
// does the tag `digest:"-"`.
func choices() map[reflect.Type]choice {
	only := func(names ...string) choice { return choice{true, names} }
	without := func(names ...string) choice { return choice{false, names} }
	return map[reflect.Type]choice{
		reflect.TypeFor[recipes.Stage]():        without("Hosts", "play", "late"),
		reflect.TypeFor[recipes.Host]():         only("Host"),
		reflect.TypeFor[recipes.Handler]():      only("Name", "Action"),
		reflect.TypeFor[recipes.Need]():         without("Refused"),
		reflect.TypeFor[program.Part]():         without("Work", "Before", "After", "Gate", "End"),
		reflect.TypeFor[program.Step]():         without("Caller", "Exclusive", "ordering", "If", "Covers"),
		reflect.TypeFor[program.Block]():        without("Body", "Rescue", "Always"),
		reflect.TypeFor[program.Flow]():         only("Name", "Filter"),
		reflect.TypeFor[tasks.Upload]():         without("Path"),
		reflect.TypeFor[inventory.Host]():       only("Name", "Address"),
		reflect.TypeFor[inventory.Value]():      only("node"),
		reflect.TypeFor[inventory.Connection](): only("Kind", "Address", "Port"),
		reflect.TypeFor[inventory.Inventory]():  only(),
		reflect.TypeFor[value.Place]():          only(),
		reflect.TypeFor[time.Location]():        only(),
	}
}

// describer turns values into bytes that are equal only if their data is. Unlike the
// definitions of saved plans, they have the secrets, and need not outlast a release.
type describer struct {
	out    []byte
	reword *strings.Replacer // for all texts; may be nil

	choices map[reflect.Type]choice
	fields  map[reflect.Type][]int
	within  []uintptr // the pointers and maps around the value: it may hold itself
	sums    map[span]summed
}

// Many hosts share the same long text, which is hashed once.
type (
	span struct {
		start  uintptr
		length int
	}
	summed struct {
		sum [sha256.Size]byte
		of  reflect.Value // keeps the address in use
	}
)

const (
	longText = 1 << 10 // bytes
	mostSums = 1 << 14
)

func newDescriber() *describer {
	return &describer{choices: choices(), fields: map[reflect.Type][]int{}, sums: map[span]summed{}}
}

func (d *describer) numbers(all ...int) *describer {
	for _, n := range all {
		d.out = binary.AppendVarint(d.out, int64(n))
	}
	return d
}

func (d *describer) flag(set bool) *describer {
	if set {
		return d.numbers(1)
	}
	return d.numbers(0)
}

func (d *describer) texts(all ...string) *describer {
	for _, text := range all {
		d.out = append(d.numbers(len(text)).out, text...)
	}
	return d
}

func (d *describer) describe(v any) *describer {
	d.value(reflect.ValueOf(v))
	return d
}

// value calls no methods, since those of values in unexported fields cannot be called.
func (d *describer) value(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.String && d.reword != nil:
		d.texts(d.reword.Replace(v.String()))
	case kind == reflect.String, kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		d.bytes(v)
	case kind == reflect.Bool:
		d.flag(v.Bool())
	case v.CanInt():
		d.out = binary.AppendVarint(d.out, v.Int())
	case v.CanUint():
		d.out = binary.AppendUvarint(d.out, v.Uint())
	case v.CanFloat():
		d.out = binary.AppendUvarint(d.out, math.Float64bits(v.Float()))
	case kind == reflect.Struct:
		for _, i := range d.fieldsOf(v.Type()) {
			d.value(v.Field(i))
		}
	case kind == reflect.Slice, kind == reflect.Array:
		d.numbers(v.Len())
		for i := range v.Len() {
			d.value(v.Index(i))
		}
	case kind == reflect.Interface && !v.IsNil():
		d.texts(v.Elem().Type().String()).value(v.Elem())
	case (kind == reflect.Pointer || kind == reflect.Map) && !v.IsNil() && !slices.Contains(d.within, v.Pointer()):
		d.within = append(d.within, v.Pointer())
		if kind == reflect.Map {
			d.entries(v)
		} else {
			d.flag(true).value(v.Elem())
		}
		d.within = d.within[:len(d.within)-1]
	default: // nil, or not data
		d.flag(false)
	}
}

// bytes takes a string or a slice of bytes.
func (d *describer) bytes(v reflect.Value) {
	d.numbers(v.Len())
	at := span{v.Pointer(), v.Len()}
	if at.length >= longText {
		if known, ok := d.sums[at]; ok {
			d.out = append(d.out, known.sum[:]...)
			return
		}
	}
	start := len(d.out)
	if v.Kind() == reflect.String {
		d.out = append(d.out, v.String()...)
	} else {
		d.out = append(d.out, v.Bytes()...)
	}
	if at.length >= longText {
		if len(d.sums) == mostSums {
			clear(d.sums)
		}
		sum := sha256.Sum256(d.out[start:])
		d.sums[at], d.out = summed{sum, v}, append(d.out[:start], sum[:]...)
	}
}

func (d *describer) entries(v reflect.Value) {
	start, all := len(d.out), make([]string, 0, v.Len())
	for entry := v.MapRange(); entry.Next(); {
		d.value(entry.Key())
		d.value(entry.Value())
		all, d.out = append(all, string(d.out[start:])), d.out[:start]
	}
	slices.Sort(all)
	d.numbers(len(all)).texts(all...)
}

func (d *describer) fieldsOf(t reflect.Type) []int {
	fields, known := d.fields[t]
	if known {
		return fields
	}
	chosen, listed := d.choices[t]
	if listed || !secret.HasLock(t) && t.PkgPath() != "sync" && t.PkgPath() != "sync/atomic" {
		for i := range t.NumField() {
			if f := t.Field(i); slices.Contains(chosen.names, f.Name) == chosen.only && f.Tag.Get("digest") != "-" {
				fields = append(fields, i)
			}
		}
	}
	d.fields[t] = fields
	return fields
}
