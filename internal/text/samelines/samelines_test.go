package samelines

import (
	"strings"
	"testing"
)

func TestOnlyWholeLinesCount(t *testing.T) {
	long := strings.Repeat("line\n", 200)
	for _, c := range []struct{ a, b, head, tail string }{
		{"", "a\n", "", ""},
		{"a\nb", "a\nb\n", "a\n", ""},
		{"a\nxb\nc\n", "a\nb\nc\n", "a\n", "c\n"},
		{long + "ab\n" + long, long + "ac\n" + long, long, long},
	} {
		if head, tail := c.a[:Head(c.a, c.b)], c.a[len(c.a)-Tail(c.a, c.b):]; head != c.head || tail != c.tail {
			t.Errorf("%q and %q: got %q and %q", c.a, c.b, head, tail)
		}
	}
}
