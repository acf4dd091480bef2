package keepalived

import "testing"

func TestPingRangeOnlyGrows(t *testing.T) {
	for got, want := range map[string]string{
		"":                       "",
		"65534\n1\t0\n":          "65534 65534",
		"65534\n100\t200\n":      "100 65534",
		"65534\n0\t2147483647\n": "",
	} {
		c, err := pingSockets{"nobody"}.Plan(got)
		if err != nil || c.Empty() != (want == "") || want != "" && c.Steps[0].Want != want {
			t.Errorf("%q: %v, %v; want %q", got, c, err, want)
		}
	}
}
