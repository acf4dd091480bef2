package jinja

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
)

func TestOnlyWhatAnsibleCanDoIsAnUnmetNeed(t *testing.T) {
	for filter, want := range map[string]bool{
		"hash('blake2b')":                       true,
		"hash('SHA-256')":                       true,
		"b64encode(encoding='cp037')":           true,
		"b64encode(encoding='uft-8')":           false,
		"b64encode(encoding='utf-9')":           false,
		"b64encode(encoding='Latin-1')":         true,
		"sort(revers=true)":                     false,
		"join(sep=',')":                         false,
		"upper(all=true)":                       false,
		"map('int', bse=2) | list":              false,
		"to_json(indnet=2)":                     false,
		"to_yaml(version=[1, 1])":               true,
		"urldecode(errors='strict')":            true,
		"regex_search('1', any=1)":              true,
		"string is match('1', ignore=1)":        false,
		"join('a'.split(by=','))":               false,
		"join('é'.encode('ascii'))":             false,
		"ipaddr('adress')":                      false,
		"ipaddr('6to4')":                        true,
		"ipaddr(qeury='net')":                   false,
		"replace('1', '!!set {a}') | from_yaml": true,
		"replace('1', '!Ref a') | from_yaml":    false,
		"hash('nonsense')":                      false,
		"password_hash('pbkdf2_sha256')":        true,
		"password_hash('mysql41')":              true,
		"password_hash('none')":                 false,
		"to_datetime('%U')":                     true,
		"to_datetime('%s')":                     false,
		"to_datetime('%')":                      false,
	} {
		template, err := Parse("{{ '1' | "+filter+" }}", Syntax{})
		if err != nil {
			t.Fatal(err)
		}
		_, err = Environment{Variables: &Dict{}, Budget: &Budget{}}.Render(template)
		if err == nil || unmet.Is(err) != want {
			t.Errorf("%s: got %v, and an unmet need is %t", filter, err, unmet.Is(err))
		}
	}
}
