package captured

import (
	"fmt"
	"testing"
)

func TestGenericFunctionsAreFollowed(t *testing.T) {
	const body = "(h *Host, x Result) error { h.Conceal(sh.NewSecret(x.Stdout)); return nil }\n"
	for use, declaration := range map[string]string{
		"r.hide[string]":      "func (r *Role) hide[T any]",
		"r.hide[string, int]": "func (r *Role) hide[T, U any]",
		"hide[string]":        "func hide[T any]",
		"r.hide":              "func (r *Role) hide[T Host]",
	} {
		for _, inSibling := range []bool{false, true} {
			source, sibling := "package p\nfunc (r *Role) On(h *Host) { h.After(s, "+use+") }\n", "package p\n"
			if inSibling {
				sibling += declaration + body
			} else {
				source += declaration + body
			}
			fn := Parse([]byte(source), func() [][]byte { return [][]byte{[]byte(sibling)} }).Functions()[2]
			if !fn.Known() || !fn.Conceals {
				t.Errorf("%s is not followed; in a sibling: %t", use, inSibling)
			}
		}
	}
}

// The source of another package is not read, so only the form of a call shows its type arguments.
func TestTypeArgumentsOfAnotherPackageHideNothing(t *testing.T) {
	analyze := func(statement string) Function {
		source := "package p\nfunc Build[T any](p *Play, h *Host, store *other.Store) {\nseen := &other.Set{}\n" +
			"h.After(s, func(h *Host, x Result) error { " + statement + "; h.Do(task); return nil })\nh.Do(use(seen))\n}\n"
		fn := Parse([]byte(source), nil).Functions()[4]
		fn.body = nil
		return fn
	}
	for _, statement := range []string{
		"other.Map%s(x.Stdout)",
		"_ = other.Map%s(x.Stdout)",
		"other.Decode%s(x.Stdout, &seen)",
		"h.Conceal(other.Map%s(x.Stdout))",
		"_ = other.ReadFile%s(x.Stdout)",
		"other.Fprint%s(seen, x.Stdout)",
		"seen.Put%s(x.Stdout)",
		"_ = seen.Put%s(x.Stdout)",
		"store.Put%s(x.Stdout)",
		"_ = store.Put%s(x.Stdout)",
		"_ = store.LoadOrStore%s(key, 1)",
	} {
		want := analyze(fmt.Sprintf(statement, ""))
		for _, arguments := range []string{"[string]", "[T]", "[*other.Row]", "[[]other.Row]", "[string, int]"} {
			generic := fmt.Sprintf(statement, arguments)
			if got := analyze(generic); got != want {
				t.Errorf("%s:\ngot  %+v\nwant %+v", generic, got, want)
			}
		}
	}
}

func TestIndexOfACalledElementIsKept(t *testing.T) {
	for _, index := range []string{"x.Stdout", "key(x)"} {
		source := "package p\nfunc (r *Role) On(h *Host) { h.After(s, func(h *Host, x Result) error { h.Conceal(r.parsers[" + index + "]()); return nil }) }\n"
		if !Parse([]byte(source), nil).Functions()[2].Conceals {
			t.Errorf("%s is lost", index)
		}
	}
}

func TestPackageVariableIsNoTypeArgument(t *testing.T) {
	source := `package p
func (r *R) Build(p *Play, h *Host) {
	h.After(s, func(h *Host, x Result) error { version = x.Stdout; return nil })
	h.Do(r.tasks[version]())
}`
	siblings := func() [][]byte { return [][]byte{[]byte("package p\nvar (\n\tversion string\n)\n")} }
	if got := Parse([]byte(source), siblings).Functions()[3].LateField; got != "version" {
		t.Errorf("the variable that is set too late is %q", got)
	}
}
