package convert

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/yamltext"
	"github.com/hrun-dev/hrun/internal/value"
)

// isTyped reports whether a variable's field has a Go type, and not vars.YAML. One that only Jinja
// reads has none, since a site may give it a value of another type than its default.
func (u *unit) isTyped(v *variable) bool {
	return v.Type.Concrete() && !u.isLazy(v) && u.previous != nil && slices.Contains(u.previous.log.reads, v.Name)
}

// isOnlyTested reports whether Go asks if a variable is defined, and knows nothing else about it.
func (u *unit) isOnlyTested(v *variable) bool {
	return v.Asked && !v.Type.Concrete() && slices.Contains(u.log.reads, v.Name)
}

// field is the declaration of a variable.
type field struct {
	line  string
	value gocode.Field // zero if it has no default, or has it in its tag
}

func (u *unit) field(v *variable, prefix string) (f field) {
	typ, byDefault := "vars.YAML", ""
	var options []string
	if v.fixed {
		options = append(options, "fixed")
	}
	isTyped := u.isTyped(v)
	f.value.Name = v.field
	if isTyped {
		typ = u.types.Go(v.Type, v.field)
		if v.isSecret() {
			typ = "sh.Secret"
		}
		if v.Pointer() {
			typ = "*" + typ
		} else if v.written == nil && !v.fact {
			options = append(options, "required")
		}
		options = append(options, v.Type.Options()...)
	}
	if u.isOnlyTested(v) {
		typ = "*vars.YAML"
	}
	if typ != "vars.YAML" && u.isDeferred(v.Name) {
		options = append(options, "deferred")
	}
	for _, read := range u.log.loops {
		if option := "loop=" + read.loopVariable; typ != "vars.YAML" && read.name == v.Name && !slices.Contains(options, option) {
			options = append(options, option)
		}
	}
	switch {
	case v.written == nil || isTyped && v.isSecret() && !v.Null:
	case !isTyped:
		f.value.Value = asText(*v.written)
	case v.written.Kind >= value.List && len(v.written.Items)+len(v.written.Pairs) == 0:
	default:
		e, err := expr.Translator{Types: &u.types}.Node(withoutTemplates(*v.written), v.Type, v.field)
		f.value.Value = e
		if err != nil {
			f.value.Value, byDefault = gocode.Expr{}, tagText(*v.written)
		}
	}
	f.line = v.field + " " + typ + shape.Tag(v.field, prefix, v.Name, byDefault, options...) + "\n"
	if comment := gocode.Comment(v.comment); comment != "" {
		f.line = "\n" + comment + f.line
	}
	return f
}

// asText returns a value as a literal of type vars.YAML.
func asText(n value.Node) gocode.Expr { return gocode.Indented(yamltext.Embedded(n)) }

// tagText returns a value as the tag default takes it.
func tagText(n value.Node) string {
	if n.IsTemplate() && strings.HasPrefix(n.Text, "{{") && !strings.Contains(n.Text, "\n") {
		return n.Text
	}
	return yamltext.Line(n)
}

// withoutTemplates returns null for a value that has templates, which no type takes.
func withoutTemplates(n value.Node) value.Node {
	if n.HasTemplate() {
		return value.Node{}
	}
	return n
}

// fieldsOf returns the fields of the role's parameters, or else those of its state.
func (u *unit) fieldsOf(parameters bool) (lines string, values []gocode.Field) {
	prefix := ""
	if parameters {
		prefix = u.prefix
	}
	for _, v := range u.variables {
		declared := v.written != nil || u.isTyped(v) || u.isOnlyTested(v)
		if own := v.fixed || v.fact; declared && own != parameters {
			f := u.field(v, prefix)
			lines, values = lines+f.line, append(values, f.value)
		}
	}
	return lines, values
}

// hasState reports whether the unit needs more than its parameters.
func (u *unit) hasState() bool {
	lines, _ := u.fieldsOf(false)
	return lines != "" || len(u.fields)+len(u.functions) > 0
}

// self returns the pointer to the struct that has the variables.
func (u *unit) self() string {
	if u.previous.stateless {
		return "&r"
	}
	return "r"
}

// declarations returns the unit's types, and its defaults.
func (u *unit) declarations() string {
	lines, values := u.fieldsOf(true)
	tag, subject, about := `hrun:"exact,loops"`, "the role", "holds the role's variables. Their defaults are those of [Defaults]"
	if u.prefix != "" {
		tag = fmt.Sprintf("prefix:%q %s", u.prefix, tag)
	}
	if u.origin.Role == nil {
		subject, about = "the play", "holds the variables that a play takes from the inventory"
	}
	code := fmt.Sprintf("\n// %s %s.\ntype %s struct {\nvars.Flat %s\n\n%s}\n", u.name, about, u.name, gocode.String(tag), lines)
	if u.origin.Role != nil {
		code += fmt.Sprintf("\n// Defaults returns the role with its default values.\nfunc Defaults() Role {\nreturn %s\n}\n", gocode.Struct("Role", values...))
	}
	lines, _ = u.fieldsOf(false)
	if u.hasState() {
		fields := slices.Clone(u.fields)
		slices.Sort(fields)
		code += fmt.Sprintf("\n// %s is %s on one host.\ntype %[1]s struct {\n%[3]s\n\n%s\n%s\n}\n", u.stateName, subject, u.name, lines, strings.Join(slices.Compact(fields), "\n"))
	}
	return code
}

// methods returns On, and the methods for the files of tasks.
func (u *unit) methods() string {
	u.stateless = !u.hasState()
	code := "\n// On adds the tasks and handlers to a host.\n"
	if u.stateless {
		code += "func (r " + u.name + ") On(h *recipes.Host) error {\n"
	} else {
		_, values := u.fieldsOf(false)
		code += fmt.Sprintf("func (role %s) On(h *recipes.Host) error {\nr := &%s\n", u.name, gocode.Struct(u.stateName, append([]gocode.Field{gocode.F(u.name, gocode.Code("role"))}, values...)...))
	}
	code += u.prologue + "if err := vars.Bind(h, " + u.self() + "); err != nil {\nreturn err\n}\n\n" + u.body + "}\n"
	for _, f := range u.ordered() {
		code += fmt.Sprintf("\nfunc (r *%s) %s%s {\n%s}\n", u.stateName, f.name, f.signature, f.body)
	}
	return code
}

// ordered returns the methods that are called, each after its first caller.
func (u *unit) ordered() (all []function) {
	var visit func(body string)
	visit = func(body string) {
		called := gocode.Identifiers(body)
		for _, f := range u.functions {
			if called["r."+f.name] && !slices.Contains(all, f) {
				all = append(all, f)
				visit(f.body)
			}
		}
	}
	visit(u.body)
	return all
}
