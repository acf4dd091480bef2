package pgsql

import (
	"slices"
	"strings"
	"testing"
)

func TestStatements(t *testing.T) {
	for sql, want := range map[string][]string{
		"a;; -- b;\n /* c; */":        {"a"},
		`a ';' ";" E'\';';b`:          {`a ';' ";" E'\';'`, "b"},
		"a /* ; /* ; */ ; */ b;c":     {"a /* ; /* ; */ ; */ b", "c"},
		"a $$;$$ $€$;$$;$€$;b$c$;$1":  {"a $$;$$ $€$;$$;$€$", "b$c$", "$1"},
		"a (b; c);d);e (f;g) -- h\r;": {"a (b; c)", "d)", "e (f;g) -- h\r"},
	} {
		var got []string
		for tokens := range Statements(sql) {
			got = append(got, strings.Join(tokens, ""))
			if slices.ContainsFunc(tokens, Unclosed) {
				t.Errorf("%q counts as not closed", tokens)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q has the statements %q, want %q", sql, got, want)
		}
	}
}

func TestUnclosed(t *testing.T) {
	for _, sql := range []string{"'a", `"a`, "$$a", "$a$b$$", "/* a /* b */"} {
		if tokens := slices.Collect(Statements(sql))[0]; !Unclosed(tokens[0]) {
			t.Errorf("%q counts as closed", tokens)
		}
	}
}
