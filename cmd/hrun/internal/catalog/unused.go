package catalog

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/inventory"
)

// Unused returns a warning for each -e that nothing has read, and each such variable of the
// inventory that looks like a parameter of the recipes: the run has used the default instead.
func (c Catalog) Unused(inv *inventory.Inventory, names []string) (warnings []string) {
	if c.OnlyPlaybooks { // programs pass their own variables to every playbook
		return nil
	}
	unused := inv.Unused()
	var running []settings
	for _, name := range names {
		if r, err := c.Find(name); err == nil {
			running = append(running, settingsOf(r, inv))
		}
	}
	for _, name := range unused.Names() {
		v, suggestion := unused[name], ""
		for _, s := range running {
			suggestion = cmp.Or(suggestion, s.suggest(name, v))
		}
		other := slices.ContainsFunc(c.Recipes, func(r Recipe) bool { return r.Variable() == name })
		switch instance := strings.HasPrefix(suggestion, name+"_"); {
		case other && !instance: // one command line may serve several recipes
		case suggestion != "":
			warnings = append(warnings, warning.UnusedVariable.Labelf("%s: %s is not used; did you mean %s?", v.Source, name, suggestion))
		case v.Source == "-e":
			warnings = append(warnings, warning.UnusedVariable.Labelf("-e: %s is not used", name))
		}
	}
	return warnings
}

// settings are the names under which a recipe can be configured.
type settings struct {
	variable string
	base     string   // the variable without the instance
	names    []string // of the parameters, with dots
	given    []string // the outermost ones that the inventory sets
	flat     []string // the variables of its flat structs
	unset    []string // those of them that some host lacks
}

func settingsOf(r Recipe, inv *inventory.Inventory) settings {
	s := settings{variable: r.Variable()}
	s.base, _, _ = strings.Cut(strings.ReplaceAll(r.Name, "@", "/"), "/")
	for _, a := range parameter.List(r.Defaults) {
		s.names = append(s.names, a.Name)
	}
	for _, a := range parameter.Flat(r.Defaults) {
		if strings.Contains(a.Name, ".") {
			continue
		}
		s.flat = append(s.flat, a.Name)
		if slices.ContainsFunc(inv.Hosts(), func(h inventory.Host) bool { _, set := h.Vars[a.Name]; return !set }) {
			s.unset = append(s.unset, a.Name)
		}
	}
	seen := map[string]bool{}
	for _, h := range inv.Hosts() {
		if v, set := h.Vars[s.variable]; set && !seen[v.Source] {
			seen[v.Source] = true
			s.given = append(s.given, keysOf(v)...)
		}
	}
	return s
}

// keysOf returns the keys of a mapping, or nil.
func keysOf(v inventory.Value) (keys []string) {
	var mapping map[string]json.RawMessage
	text, _ := v.MarshalJSON()
	_ = json.Unmarshal(text, &mapping) // it stays empty
	for key := range mapping {
		keys = append(keys, key)
	}
	return keys
}

// suggest returns the variable or the parameter that an unused variable resembles, or "". An
// inventory also serves other tools, so it gets the benefit of the doubt.
func (s settings) suggest(name string, v inventory.Value) string {
	extra, keys := v.Source == "-e", keysOf(v)
	if near := inventory.Nearest(name, s.flat); near != "" && !slices.Contains(s.flat, name) && (extra || slices.Contains(s.unset, near) && spelling.Distance(name, near) <= 2) {
		return near
	}
	flat := strings.NewReplacer(".", "_", "-", "_").Replace
	written := flat(strings.ToLower(name))
	fits := slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(s.names, key) })
	near := written == flat(s.variable) || inventory.Nearest(written, []string{s.variable}) != ""
	instance := s.base != s.variable && strings.HasPrefix(name, s.base+"_") && !extra // hapx_a beside hapx_b
	if name != s.variable && !instance && (near && (fits || extra) || extra && name == s.base) {
		return s.variable
	}
	for _, parameter := range s.names {
		outermost, _, _ := strings.Cut(parameter, ".")
		prefixed, bare := written == flat(s.variable+"."+parameter), written == flat(parameter)
		switch {
		case s.variable == "vm" && name == "vm_machine": // vm reads it only for some of its work
		case extra && (prefixed || bare), prefixed && !slices.Contains(s.given, outermost), bare && s.given == nil:
			return s.variable + "." + parameter
		}
	}
	if near := inventory.Nearest(written, s.names); extra && near != "" {
		return s.variable + "." + near
	}
	return ""
}
