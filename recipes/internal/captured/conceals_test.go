package captured

import "testing"

func TestConceals(t *testing.T) {
	for body, want := range map[string]bool{
		"h.Conceal(sh.NewSecret(x.Stdout))":                     true,
		"h.Do(file.Secret{Body: sh.NewSecret(x.Stderr)})":       true,
		"h.Conceal(r.Token); h.Debug(x.Status)":                 false,
		"h.Do(file.Content{Body: strings.TrimSpace(x.Stdout)})": false,
		"r.Version = x.Stdout":                                  false,
		"return use(h, x)":                                      false,
	} {
		source := "package p\nfunc (r *Role) On(h *Host) { h.After(s, func(h *Host, x Result) error { " + body + " }) }\n"
		fn := Parse([]byte(source), func() [][]byte { return nil }).Functions()[2]
		if !fn.Known() || fn.Conceals != want {
			t.Errorf("%s: want %t", body, want)
		}
	}
}
