package portsource

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestReach(t *testing.T) {
	values := map[string]any{"On": true, "Off": false, "Kind": "a"}
	for body, want := range map[string]string{
		`use(r.Cert)`:                                    "[] true",
		`if r.Off { use(r.Cert) }`:                       "[] false",
		`if r.Off { use(r.Cert) }; use(r.Cert)`:          "[] true",
		`if r.Off {} else { use(r.Cert) }`:               "[] true",
		`if r.On || r.Other {} else { use(r.Cert) }`:     "[] false",
		`if r.Other && !r.On { use(r.Cert) }`:            "[] false",
		`if r.Other || r.Off { use(r.Cert) }`:            "[] true",
		`if r.Off && r.Cert != "" {}`:                    "[] false",
		`if r.Kind == "b" { use(r.Cert) }`:               "[] false",
		`if r.Kind != "b" { use(r.Cert) }`:               "[] true",
		`r.Off = true; if r.Off { use(r.Cert) }`:         "[] true",
		`if item.Off { use(r.Cert) }`:                    "[] true",
		`if r.Off { r.tls() }`:                           "[] false",
		`for _, site := range r.Sites { r.tls() }`:       "[site] true",
		`for _, site := range r.Cert { use(site.Name) }`: "[] true",
	} {
		dir := t.TempDir()
		text := "package app\nfunc (r Role) On() {" + body + "}\nfunc (r Role) tls() { use(r.Cert); r.tls() }"
		if err := os.WriteFile(filepath.Join(dir, "role.go"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(read(dir).Reach("Cert", values)); got != want {
			t.Errorf("%s: got %s, want %s", body, got, want)
		}
	}
}
