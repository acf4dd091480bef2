package main

import (
	"fmt"
	"go/types"
	"regexp"
	"strings"
)

// typeNames gives each of the module's types one public name, wherever it is defined.
type typeNames struct {
	module  *module
	public  map[*types.TypeName]string // by definition
	current map[string]string          // every public name of a type, to the one in public
}

// newTypeNames prefers names that are not deprecated, and then definitions to aliases.
func newTypeNames(m *module) *typeNames {
	n := &typeNames{module: m, public: map[*types.TypeName]string{}, current: map[string]string{}}
	best, definitions := map[*types.TypeName]int{}, map[string]*types.TypeName{}
	for _, p := range m.packages {
		for _, name := range p.types.Scope().Names() {
			obj, ok := p.types.Scope().Lookup(name).(*types.TypeName)
			if !ok || !obj.Exported() || !p.importable() {
				continue
			}
			named, ok := types.Unalias(obj.Type()).(*types.Named)
			if !ok || named.TypeArgs().Len() > 0 { // an alias of one instance does not name the generic type
				continue
			}
			rank := 1
			if !m.isDeprecated(obj) {
				rank += 2
			}
			if !obj.IsAlias() {
				rank++
			}
			name = m.short(p.ImportPath) + "." + name
			definitions[name] = named.Obj()
			if rank > best[named.Obj()] {
				best[named.Obj()], n.public[named.Obj()] = rank, name
			}
		}
	}
	for name, definition := range definitions {
		n.current[name] = n.public[definition]
	}
	return n
}

var qualifiedName = regexp.MustCompile(`\w[\w./-]*\.\w+`)

// respell returns an earlier signature with today's names for its types.
func (n *typeNames) respell(signature string) string {
	return qualifiedName.ReplaceAllStringFunc(signature, func(name string) string {
		if current, ok := n.current[name]; ok {
			return current
		}
		return name
	})
}

// printer prints types with their public names, and without the names of parameters.
type printer struct {
	names  *typeNames
	hidden []types.Type // that were printed as "hidden", because they have no public name
}

func (p *printer) print(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		return p.named(t)
	case *types.Basic:
		return types.Typ[t.Kind()].Name() // byte is uint8
	case *types.Pointer:
		return "*" + p.print(t.Elem())
	case *types.Slice:
		return "[]" + p.print(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), p.print(t.Elem()))
	case *types.Map:
		return "map[" + p.print(t.Key()) + "]" + p.print(t.Elem())
	case *types.Chan:
		return map[types.ChanDir]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}[t.Dir()] + p.print(t.Elem())
	case *types.Signature:
		return p.function(t)
	case *types.Struct:
		var fields []string
		for field := range t.Fields() {
			fields = append(fields, field.Name()+" "+p.print(field.Type()))
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	case *types.Interface:
		if t.Empty() {
			return "any"
		}
	}
	return types.TypeString(t, func(in *types.Package) string { return p.names.module.short(in.Path()) })
}

func (p *printer) named(t *types.Named) string {
	obj := t.Obj()
	name := p.names.public[obj]
	switch {
	case obj.Pkg() == nil:
		name = obj.Name()
	case name != "":
	case p.names.module.byPath[obj.Pkg().Path()] == nil:
		name = obj.Pkg().Path() + "." + obj.Name()
	default:
		p.hidden = append(p.hidden, t)
		if _, ok := t.Underlying().(*types.Basic); ok {
			return "hidden " + p.print(t.Underlying())
		}
		return "hidden"
	}
	var args []string
	for arg := range t.TypeArgs().Types() {
		args = append(args, p.print(arg))
	}
	return name + bracketed(args)
}

func (p *printer) function(t *types.Signature) string {
	params, results := p.tuple(t.Params()), p.tuple(t.Results())
	if t.Variadic() {
		params[len(params)-1] = "..." + strings.TrimPrefix(params[len(params)-1], "[]")
	}
	text := "func" + p.typeParameters(t.TypeParams()) + "(" + strings.Join(params, ", ") + ")"
	switch len(results) {
	case 0:
		return text
	case 1:
		return text + " " + results[0]
	}
	return text + " (" + strings.Join(results, ", ") + ")"
}

func (p *printer) tuple(t *types.Tuple) []string {
	var all []string
	for v := range t.Variables() {
		all = append(all, p.print(v.Type()))
	}
	return all
}

func (p *printer) typeParameters(list *types.TypeParamList) string {
	var all []string
	for param := range list.TypeParams() {
		all = append(all, param.Obj().Name()+" "+p.print(param.Constraint()))
	}
	return bracketed(all)
}

func bracketed(list []string) string {
	if list == nil {
		return ""
	}
	return "[" + strings.Join(list, ", ") + "]"
}
