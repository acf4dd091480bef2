package inventory

import (
	"cmp"
	"fmt"
	"reflect"

	"github.com/hashicorp/go-multierror"
)

// Decode strictly decodes a host variable into the value that into points to. If the
// variable is not set, the value is unchanged. Templates are evaluated for this host.
//
// Struct fields are named by [ParameterName]. Scalars, quoted or not, decode into
// strings, booleans, numbers, [time.Duration] ("20s") and any
// [encoding.TextUnmarshaler]. Lists decode into slices, and mappings into structs and
// maps. Fields that the variable omits keep their values; see also [ParameterRequired].
//
// The error is a [*multierror.Error] of [*ParameterError]; into may then be partly
// filled.
func (h Host) Decode(variable string, into any) error {
	v, ok := h.Vars[variable]
	target := reflect.ValueOf(into)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		if !ok {
			return nil
		}
		return fmt.Errorf("variable %q: cannot decode into a %T; it must be a pointer", variable, into)
	}
	d := decoder{variable: variable, host: &h}
	d.decode(v.node, target.Elem(), "")
	return tidy(multierror.Append(nil, d.faults...))
}

// Parameters decodes the variable named after the recipe, like [Host.Decode]. It uses
// the hosts of the group with that name or, if there is no such group, all hosts that
// have the variable. If their values differ, the error names two of the hosts and the
// sources of their values.
func (inv *Inventory) Parameters(recipe string, into any) error {
	hosts, grouped := inv.group(recipe)
	if !grouped {
		for _, h := range inv.hosts {
			if _, ok := h.Vars[recipe]; ok {
				hosts = append(hosts, h)
			}
		}
	}
	if len(hosts) == 0 {
		return Host{}.Decode(recipe, into) // some parameters may be required
	}
	first := hosts[0]
	a, err := first.Evaluate(recipe)
	if err != nil {
		return cmp.Or(first.Decode(recipe, into), err) // which names the parameter
	}
	_, inFirst := first.Vars[recipe]
	for _, h := range hosts[1:] {
		b, err := h.Evaluate(recipe)
		if err != nil {
			return fmt.Errorf("%w for host %s", err, h.Name)
		}
		written, inOther := h.Vars[recipe]
		if written.node.same(first.Vars[recipe].node) && !a.node.same(b.node) {
			return written.node.place.faultf("%s: parameters must be the same for all hosts, but a template gives %s and %s different values", recipe, first.Name, h.Name)
		}
		if inFirst != inOther || !a.node.same(b.node) {
			return fmt.Errorf("%s: hosts have different parameters: %s has %s, %s has %s; set them once, under \"all: vars: %[1]s:\"", recipe,
				first.Name, origin(a, inFirst), h.Name, origin(b, inOther))
		}
	}
	return first.Decode(recipe, into)
}

func origin(v Value, exists bool) string {
	switch {
	case !exists:
		return "none"
	case v.Source == "":
		return "values from the program"
	}
	return "values from " + v.Source
}
