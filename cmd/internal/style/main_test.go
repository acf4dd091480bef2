package main

import (
	"testing"
	"testing/fstest"
)

func TestHeaders(t *testing.T) {
	for statement, allowed := range map[string]bool{
		"if err := f(); err != nil {}":      true,
		"if n, err = f(); err != nil {}":    true,
		"if v, ok = m[k]; ok {}":            true,
		"switch n := f(); n {}":             true,
		"if f(); done {}":                   false,
		"if n++; n > 3 {}":                  false,
		"if s = trim(s); s == empty {}":     false,
		"if s.n, err = f(); err != nil {}":  false,
		"if a {} else if m[k] = v; done {}": false,
		"switch f(); n {}":                  false,
		"switch f(); v.(type) {}":           false,
	} {
		err := check(fstest.MapFS{"a/a.go": {Data: []byte("package a\nfunc _() {\n" + statement + "\n}\n")}})
		if (err == nil) != allowed {
			t.Errorf("%s: got %v, want it allowed: %t", statement, err, allowed)
		}
	}
}
