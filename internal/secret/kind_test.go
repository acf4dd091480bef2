package secret

import (
	"strings"
	"testing"
)

func TestASecretIsMaskedWhereverOneOfItsKindsIs(t *testing.T) {
	const word = "hunter22"
	for first := range Declared + 1 {
		for second := range Declared + 1 {
			s := Set{Outer: &Set{}}
			s.Infer("unrelated")
			s.AddAs(first, word)
			s.Strict().Text(word) // so that its matcher has to be renewed
			s.AddAs(second, word)
			for _, s := range []*Set{&s, s.Outer} {
				printed := s.Strict().Text(word) == word
				certain := s.Certain().Text(word) != word
				if s.Text(word) == word || printed != (first.Printable() && second.Printable()) || certain != (first.Certain() || second.Certain()) {
					t.Errorf("kinds %d and %d: shown as %s, printed: %t, certain: %t", first, second, s.Text(word), printed, certain)
				}
			}
		}
	}
}

func TestADiffHidesRemovedValuesByTheSameNames(t *testing.T) {
	for _, name := range strings.Fields("db_password db_pw DB-PWD access_key api-key masterauth PresharedKey psk secret_key port upw password_file") {
		for _, separator := range []string{" = ", ": ", " "} {
			was, _ := new(Set).Sides(name+separator+"hunter22\n", "")
			if strings.Contains(was, "hunter22") == IsName(name) {
				t.Errorf("the diff has %q", was)
			}
		}
	}
}

func TestDigestsKeepTheirNamesOfRemovedValues(t *testing.T) {
	const kept = "db_pw = hunter22\napi-key: hunter22\nsecret_key hunter22\n"
	was, _ := new(Set).Certain().Sides(kept+"password = hunter22\n", "")
	if want := kept + "password = " + former + "\n"; was != want {
		t.Errorf("got %q, want %q", was, want)
	}
}
