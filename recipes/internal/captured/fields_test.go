package captured

import "testing"

func TestMaySet(t *testing.T) {
	for body, want := range map[string]bool{
		"r.Users = nil":                    true,
		"r.Users[x.Stdout] = 1":            true,
		"delete(r.Users, x.Stdout)":        true,
		"r.reset()":                        true,
		"r = Role{}":                       true,
		"return parse(x, &r.Users)":        true,
		"return json.Unmarshal(x, &r)":     true,
		"r.Count = len(r.Users)":           false,
		"h.Do(task(r.Users, text(h, &r)))": false,
	} {
		source := "package p\nfunc (r Role) On(h *Host) { h.After(s, func(h *Host, x Result) error { " + body + " }) }\n" +
			"func (r *Role) reset() { r.Users = nil }"
		fn := Parse([]byte(source), func() [][]byte { return nil }).Functions()[2]
		if !fn.Known() || fn.MaySet("Users") != want {
			t.Errorf("%s: want %t", body, want)
		}
	}
}
