package inventory

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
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
	if h.env == nil {
		return h.decode(variable, into, nil)
	}
	return h.decode(variable, into, &h.env.used.decoded)
}

// decode is [Host.Decode] with the ledger to tell, which may be nil.
func (h Host) decode(variable string, into any, decoded *decode.Ledger) error {
	v, ok := h.Vars[variable]
	v.use()
	target := reflect.ValueOf(into)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		if !ok {
			return nil
		}
		return fmt.Errorf("variable %q: cannot decode into a %T; it must be a pointer", variable, into)
	}
	if !ok {
		decoded = nil
	}
	var faults *multierror.Error
	for _, f := range decode.Variable(variable, v.node, target.Elem(), h.scope(), decoded) {
		faults = multierror.Append(faults, &ParameterError{File: f.Place.File, Line: f.Place.Line, Variable: variable, Name: f.Name, Nearest: f.Nearest, Cause: f.Cause})
	}
	return joinFaults(faults)
}

// Parameters decodes the variable named after the recipe, like [Host.Decode], as one value
// for all hosts. It uses the hosts of the group with that name or, if there is no such
// group, all hosts that have the variable. If their values differ, the error names the
// groups and lines that set them. recipes.Bind also applies defaults, and gives each host its own value.
//
// If into has a method ParameterGroups, as in recipes.Uniform, the hosts of those groups
// must have the value too. Otherwise [Sources.Warn] is told about hosts that lack it.
func (inv *Inventory) Parameters(recipe string, into any) error {
	if t := reflect.TypeOf(into); t != nil && t.Kind() == reflect.Pointer && decode.IsFlat(t.Elem()) {
		return nil // each of its fields is a variable of its own
	}
	if c := inv.chosen; c != nil && c.variable == recipe {
		return c.host.decode(recipe, into, decode.LedgerOf(inv))
	}
	hosts, grouped := inv.group(recipe)
	if !grouped {
		hosts = slices.DeleteFunc(inv.Hosts(), func(h Host) bool { return !h.has(recipe) })
	}
	if len(hosts) == 0 {
		return Host{}.Decode(recipe, into) // some parameters may be required
	}
	first := hosts[0]
	if _, err := first.Evaluate(recipe); err != nil {
		return cmp.Or(first.decode(recipe, into, nil), err) // which names the parameter
	}
	if err := agree(recipe, hosts); err != nil {
		return err
	}
	if err := first.decode(recipe, into, decode.LedgerOf(inv)); err != nil {
		return err
	}
	if uniform, ok := into.(interface{ ParameterGroups() []string }); ok {
		return inv.covers(recipe, first, uniform.ParameterGroups())
	}
	if i := slices.IndexFunc(inv.hosts, func(h Host) bool { return !h.has(recipe) }); i >= 0 && !grouped {
		inv.env.from.warn(warning.PartialParameters, first.Vars[recipe].node.Place, "%s is not set for %s, but the recipe uses this value for all its hosts", recipe, inv.hosts[i].Name)
	}
	return nil
}

func (h Host) has(variable string) bool { _, set := h.Vars[variable]; return set }

// covers returns an error unless the hosts of the groups have the value that first has. A
// whole group may lack it if another one has it. If none has it, the first group counts.
func (inv *Inventory) covers(recipe string, first Host, groups []string) error {
	var having []Host
	for _, group := range groups {
		if hosts, _ := inv.group(group); slices.ContainsFunc(hosts, func(h Host) bool { return h.has(recipe) }) {
			having = append(having, hosts...)
		}
	}
	if having == nil && len(groups) > 0 {
		having, _ = inv.group(groups[0])
	}
	return agree(recipe, append([]Host{first}, having...))
}

// agree returns an error unless the hosts have the same value of a variable.
func agree(recipe string, hosts []Host) error {
	const most = 5 // values to name
	var different []Host
	var values []value.Node
	for _, h := range hosts {
		v, err := h.Evaluate(recipe)
		if err != nil {
			return fmt.Errorf("%w for host %s", err, h.Name)
		}
		if value := v.node.Structured(); !slices.ContainsFunc(values, value.Same) && len(values) < most {
			different, values = append(different, h), append(values, value)
		}
	}
	if len(different) == 1 {
		return nil
	}
	if a, b := different[0], different[1]; a.Vars[recipe].node.Same(b.Vars[recipe].node) {
		return b.Vars[recipe].node.Place.Errorf("%s: parameters must be the same for all hosts, but a template gives %s and %s different values", recipe, a.describe(recipe, different), b.describe(recipe, different))
	}
	var said []string
	for _, h := range different {
		from := "none"
		if v, set := h.Vars[recipe]; set {
			from = "values from " + cmp.Or(v.Source, "the program")
		}
		said = append(said, h.describe(recipe, different)+" has "+from)
	}
	return fmt.Errorf("%s: hosts have different parameters: %s; set them once, under \"all: vars: %[1]s:\"", recipe, strings.Join(said, ", "))
}

// describe returns the host's name with the group that sets its variable, or else with the
// groups that tell it from the others.
func (h Host) describe(variable string, others []Host) string {
	groups := slices.DeleteFunc(slices.Clone(h.Groups), func(g string) bool {
		return !slices.ContainsFunc(others, func(o Host) bool { return !slices.Contains(o.Groups, g) })
	})
	if v := h.Vars[variable]; v.owner != nil && v.owner.group != "" && v.owner.group != all {
		groups = []string{v.owner.group}
	}
	if len(groups) == 0 {
		return h.Name
	}
	return fmt.Sprintf("%s (group %s)", h.Name, strings.Join(groups, ", "))
}

// ParameterName returns the inventory name of a recipe field, and whether it can be set.
// The name is the yaml tag, or the field name in snake_case (VIP is vip, AuthKey is
// auth_key, IPv6 is ipv6, MySQLPort is mysql_port). Unexported fields and those tagged
// "-" cannot be set. An untagged embedded struct has no name; its fields are promoted.
func ParameterName(f reflect.StructField) (name string, ok bool) { return decode.FieldName(f) }

// ParameterRequired reports whether a recipe field has the tag `hrun:"required"`.
// Decoding fails with [ErrRequired] if the inventory does not set such a field and it has
// no value yet. An explicit 0 or false counts as set, but an empty string does not.
func ParameterRequired(f reflect.StructField) bool { return decode.IsRequired(f) }
