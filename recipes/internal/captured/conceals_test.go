package captured

import "testing"

func TestPlainOutput(t *testing.T) {
	for body, want := range map[string]bool{
		"if x.Changed { restart(h) }; return x.Err":               true,
		"h.Do(file.Content{Body: strings.TrimSpace(x.Stdout)})":   true,
		"h.Conceal(r.Token); h.Debug(x.Status)":                   true,
		"h.Conceal(sh.NewSecret(x.Stdout))":                       false,
		"h.Do(file.Secret{Body: sh.NewSecret(x.Stderr)})":         false,
		"h.Do(other.Login(x.Stdout))":                             false,
		"h.Do(login{x.Stdout})":                                   false,
		"r.Token = x.Stdout":                                      false,
		"return use(h, x)":                                        false,
		"var c other.Config; return json.Unmarshal(x.Stdout, &c)": false,
		"var c other.Config; h.Do(c.With(x.Stdout).Changed)":      false,
	} {
		source := "package p\nfunc (r *Role) On(h *Host) { h.After(s, func(h *Host, x Result) error { " + body + " }) }\n"
		fn := Parse([]byte(source), func() [][]byte { return nil }).Functions()[2]
		if !fn.Known() || fn.PlainOutput != want {
			t.Errorf("%s: want %t", body, want)
		}
	}
}
