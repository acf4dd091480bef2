package jinja

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/unmet"
)

func TestOnlyWhatAnsibleCanDoIsAnUnmetNeed(t *testing.T) {
	for filter, want := range map[string]bool{
		"hash('blake2b')":                true,
		"hash('SHA-256')":                true,
		"b64encode(encoding='cp037')":    true,
		"hash('nonsense')":               false,
		"password_hash('pbkdf2_sha256')": true,
		"password_hash('mysql41')":       true,
		"password_hash('none')":          false,
		"to_datetime('%U')":              true,
		"to_datetime('%s')":              false,
		"to_datetime('%')":               false,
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
