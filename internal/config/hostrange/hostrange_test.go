package hostrange

import (
	"strings"
	"testing"
)

func TestExpandAndCount(t *testing.T) {
	for pattern, want := range map[string]string{
		"web":                           "web",
		"[::1]:22":                      "::1",
		"n[08:12:2]-[a:b].x:22":         "n08-a.x n08-b.x n10-a.x n10-b.x n12-a.x n12-b.x",
		"n[1:2:2147483647]":             "n1",
		"n[1:257][1:256]":               "",
		"n[2:1]":                        "",
		"n[1:2":                         "",
		strings.Repeat("[0:65535]", 99): "",
	} {
		names, _, err := Expand(pattern)
		if got := strings.Join(names, " "); got != want || (err != nil) != (want == "") || Count(pattern) != len(names) {
			t.Errorf("%.40s: %q, %v, counted %d", pattern, got, err, Count(pattern))
		}
	}
}
