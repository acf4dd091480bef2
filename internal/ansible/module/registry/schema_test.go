package registry

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// ownModules leaves out package, which passes its arguments on.
func ownModules() []module.Module {
	return slices.DeleteFunc(Modules(), func(m module.Module) bool { return m.Names[0] == "package" })
}

// TestEveryParameterIsRead guards against arguments that are accepted and then ignored.
func TestEveryParameterIsRead(t *testing.T) {
	const composed = ` modification_time_format access_time_format daemon_reload daemon_reexec
		password_expire_min password_expire_max password_expire_warn password_expire_account_disable` // by the code, from parts
	s := readSource(t)
	for _, m := range ownModules() {
		words := strings.Fields(strings.Join(texts(s.used(m.Names[0])...), " ") + composed)
		for _, p := range m.Params {
			if !p.NoEffect && !p.OnlyEmpty && !p.Fallback && !slices.Contains(words, p.Name) && p.Name != module.FreeForm && p.Name != module.Background {
				t.Errorf("%s never reads %s", m.Names[0], p.Name)
			}
		}
	}
}

// read returns the method and the parameter of a call that reads an argument by a constant name.
func read(call *ast.CallExpr) (method, name string) {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) == 0 || !slices.Contains([]string{"c", "args"}, types.ExprString(selector.X)) {
		return "", ""
	}
	methods := strings.Fields("Has Value String Strings List Dict Dicts Bool BoolOr Int IntOr Choice Require")
	if _, constant := call.Args[0].(*ast.BasicLit); !constant || !slices.Contains(methods, selector.Sel.Name) {
		return "", ""
	}
	return selector.Sel.Name, texts(call.Args[0])[0]
}

// TestOnlyDeclaredParametersAreRead allows code that modules share to read what one of them declares.
func TestOnlyDeclaredParametersAreRead(t *testing.T) {
	s, declared := readSource(t), map[*ast.CallExpr]bool{}
	for _, m := range ownModules() {
		for _, call := range all[*ast.CallExpr](s.used(m.Names[0])...) {
			if method, name := read(call); method != "" {
				p, ok := m.Param(name)
				fits := map[string]bool{
					"Bool": p.Type == module.Boolean, "Int": p.Type == module.Integer, "Dict": p.Type == module.Mapping, "Choice": p.Choices != nil,
				}
				fit, typed := fits[strings.TrimSuffix(method, "Or")]
				declared[call] = declared[call] || ok && p.Name == name && (fit || !typed || p.Type == module.Raw)
			}
		}
	}
	for call, ok := range declared {
		if !ok {
			t.Errorf("%s: no schema has what %s reads", s.files.Position(call.Pos()), types.ExprString(call))
		}
	}
}

func TestSchemasAreConsistent(t *testing.T) {
	for _, m := range Modules() {
		var names []string
		for _, p := range m.Params {
			for _, name := range p.Names() {
				if slices.Contains(names, name) {
					t.Errorf("%s declares %s twice", m.Names[0], name)
				}
				names = append(names, name)
			}
			if strings.HasPrefix(p.Name, "_") && p.Name != module.FreeForm && p.Name != module.Background {
				t.Errorf("%s declares %s, which is internal to Ansible", m.Names[0], p.Name)
			}
			alone := module.Module{Names: m.Names, Params: []module.Param{p}}
			if args, _ := alone.Bind(jinja.DictOf(p.Name, jinja.FromGo(p.Default))); p.Default != nil && (p.Required || args.Err() != nil) {
				t.Errorf("%s: the default of %s is invalid, or never applies", m.Names[0], p.Name)
			}
			if p.Bridged != nil && p.Choices == nil || slices.ContainsFunc(p.Bridged, func(c string) bool { return slices.Contains(p.Choices, c) }) {
				t.Errorf("%s: the bridged choices of %s do not add to its own", m.Names[0], p.Name)
			}
		}
		for _, r := range m.Rules {
			for _, name := range r.Params {
				if p, ok := m.Param(name); !ok || p.Name != name {
					t.Errorf("%s has a rule about %s, which is not the name of a parameter", m.Names[0], name)
				}
			}
		}
	}
}

// TestConversions has values that Ansible's validator accepts or refuses beyond the documented types.
func TestConversions(t *testing.T) {
	for _, c := range []struct{ module, arguments, fault string }{
		{"apt", `{"upgrade": "True"}`, ""},
		{"apt", `{"upgrade": "False"}`, ""},
		{"apt", `{"upgrade": "true"}`, "must be one of"},
		{"apt", `{"state": "True"}`, "must be one of"},
		{"ufw", `{"logging": "True"}`, ""},
		{"uri", `{"url": "u", "status_code": "200, 201"}`, ""},
		{"uri", `{"url": "u", "status_code": [200, "x"]}`, "must be an integer"},
		{"ini_file", `{"path": "p", "section_has_values": [1]}`, "must be a mapping"},
		{"iptables", `{"chain": "c", "tcp_flags": {"flag": "ALL"}}`, `the key "flag"`},
	} {
		all := Modules()
		m := all[slices.IndexFunc(all, func(m module.Module) bool { return m.Names[0] == c.module })]
		given, _ := jinja.FromJSON(c.arguments)
		args, err := m.Bind(given.(*jinja.Dict))
		if err != nil {
			t.Fatal(err)
		}
		if err = args.Err(); (err == nil) != (c.fault == "") || err != nil && !strings.Contains(err.Error(), c.fault) {
			t.Errorf("%s %s: got %v, want %q", c.module, c.arguments, err, c.fault)
		}
	}
}
