package builtin_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

const lab = `
all:
  children:
    hypervisors: {hosts: {localhost: {ansible_connection: local}}}
    machines:
      children: {bastions: {}, hapx: {}, vrrp: {}}
      vars: {ansible_user: debian, hrun_ssh_ca: ssh-ca, ansible_ssh_common_args: -o UserKnownHostsFile=known_hosts}
    bastions: {hosts: {busybox: {ansible_host: 127.0.0.1, ansible_port: 22023, hrun_address: 192.168.4.1/27}}}
    hapx:
      hosts: {a: {hrun_address: 192.168.4.2/27}, b: {hrun_address: 192.168.4.3/27}}
      vars: {hrun_via: busybox}
    vrrp:
      hosts: {c: {hrun_address: 192.168.4.4/27}, d: {hrun_address: 192.168.4.5/27}}
      vars: {hrun_via: busybox}
  vars:
    hapx: {arbiter: busybox}
    vrrp: {vip: 192.168.4.21/27}
    vm: {provider: nspawn}
`

// examples returns values of a type, in YAML.
func examples(of string) []string {
	item, isList := strings.CutPrefix(of, "list of ")
	switch {
	case isList:
		return []string{"[]", "[" + examples(strings.TrimSuffix(item, "s"))[0] + "]"}
	case strings.HasPrefix(of, "mapping"):
		return []string{"{}"}
	case of == "boolean":
		return []string{"true", "false"}
	case of == "duration":
		return []string{"9s", "0s"}
	case of == "integer":
		return []string{"7", "0"}
	case of == "CIDR":
		return []string{"192.168.4.25/27"}
	case of == "IP":
		return []string{"192.168.4.26"}
	case of == "IP:port":
		return []string{`"192.168.4.26:53"`}
	}
	return []string{"other", `""`}
}

// assignments returns extra variables that each set one parameter of a recipe.
func assignments(variable string, r cli.Recipe) (all []string) {
	for _, p := range parameter.List(r.Defaults) {
		outer, inner, inList := strings.Cut(p.Name, "[].")
		for _, value := range examples(p.Type) {
			if inList {
				value = nested("[]."+inner, value)
			}
			all = append(all, fmt.Sprintf("{%s.%s: %s}", variable, outer, value))
		}
	}
	return all
}

// nested returns YAML that has the value at a path such as "[].check.port".
func nested(path, value string) string {
	for _, key := range slices.Backward(strings.Split(strings.ReplaceAll(path, "[]", ".[]"), ".")[1:]) {
		if key == "[]" {
			value = "[" + value + "]"
		} else {
			value = "{" + key + ": " + value + "}"
		}
	}
	return value
}

// differences returns the parameters in which two recipes differ once they have their defaults.
func differences(a, b recipes.Recipe) (names []string) {
	x, y := withDefaults(a), withDefaults(b)
	if reflect.DeepEqual(x.Interface(), y.Interface()) {
		return nil
	}
	others := map[string]any{}
	for _, p := range decode.Parameters(y, nil) {
		others[p.Name] = p.Value.Interface()
	}
	for _, p := range decode.Parameters(x, nil) {
		if !reflect.DeepEqual(p.Value.Interface(), others[p.Name]) {
			names = append(names, p.Name)
		}
	}
	return names
}

func withDefaults(r recipes.Recipe) reflect.Value {
	return reflect.ValueOf(r).MethodByName("WithDefaults").Call(nil)[0]
}

// work returns a line for each task of a recipe, or its error.
func work(inv *inventory.Inventory, r recipes.Recipe) (lines []string) {
	play, err := recipes.BuildKnowing(nil, inv, recipestest.Secrets(), r)
	if err != nil {
		return []string{err.Error()}
	}
	for _, s := range play.Stages {
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				lines = append(lines, fmt.Sprint(s.Name, " ", h.Name, " ", w.Task, " ", stepid.Of(w.Task).WithoutSlowParts().Timeless().Sum()))
			}
		}
	}
	return lines
}

// The command and Bind apply the defaults before the inventory, so one that is derived from
// another parameter needs the tag `hrun:"follows"`.
func TestEveryWayOfBindingGivesTheSameRecipe(t *testing.T) {
	base := recipestest.Inventory(t, lab)
	for _, entry := range builtin.Recipes() {
		t.Run(entry.Name, func(t *testing.T) {
			t.Parallel()
			variable, _, _ := strings.Cut(entry.Name, "/")
			zero := reflect.Zero(reflect.TypeOf(entry.Defaults)).Interface().(recipes.Recipe)
			_, err := recipes.BuildKnowing(nil, base, recipestest.Secrets(), recipes.Bind(variable, zero))
			if err != nil { // equal errors would prove nothing
				t.Fatal(err)
			}
			all := assignments(variable, entry)
			if entry.Name != variable { // it shares the parameters of another recipe
				all = soak.Subset(t, 20, all...)
			}
			built := soak.Sample(t, 3, all...) // a build is slow
			for _, assignment := range all {
				inv := recipes.Must(base.WithExtra(assignment))
				into := reflect.New(reflect.TypeOf(zero))
				err := inv.Parameters(variable, into.Interface())
				if err != nil {
					t.Errorf("%s: %v", assignment, err)
					continue
				}
				decoded := into.Elem().Interface().(recipes.Recipe)
				for way, r := range map[string]recipes.Recipe{
					"the command": recipes.Must(entry.New(inv)),
					"Bind":        recipes.Must(binding.Bind(inv, variable, zero, func(w string) { t.Error(w) })),
				} {
					names := differences(r, decoded)
					if len(names) > 0 {
						t.Errorf("with %s, %s and Parameters differ in %s", assignment, way, names)
					}
					if slices.Contains(built, assignment) && !slices.Equal(work(inv, r), work(inv, decoded)) {
						t.Errorf("with %s, %s has other tasks than Parameters", assignment, way)
					}
				}
			}
		})
	}
}
