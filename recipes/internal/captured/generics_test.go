package captured

import "testing"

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
