package pyregexp

import "testing"

func TestEveryMatchContainsTheNeedle(t *testing.T) {
	for _, c := range []struct{ pattern, needle, matched string }{
		{`^key1=`, "key1=", "key1=x"},
		{`^#?\s*Port \d`, "Port ", "# Port 2"},
		{`colou?r`, "colo", "color"},
		{`ab{0,2}`, "a", "a"},
		{`ab(?#comment)*`, "a", "a"},
		{`ab|c`, "", "c"},
		{`(?i)key`, "", "KEY"},
		{`(?x)a b`, "", "ab"},
		{`\skey`, "", " key"},
		{`#*?x`, "", "x"},
	} {
		re, err := Compile(c.pattern, 0)
		if err != nil {
			t.Fatal(err)
		}
		if m, err := re.Search(c.matched); re.needle != c.needle || m == nil {
			t.Errorf("%s: the needle is %q, and the match %v: %v", c.pattern, re.needle, m, err)
		}
	}
}
