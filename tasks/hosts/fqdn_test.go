package hosts

import (
	"net/netip"
	"testing"
)

func TestKeepFQDN(t *testing.T) {
	e := Entry{Address: netip.MustParseAddr("10.0.0.1"), Names: []string{"n1"}, Exclusive: true, KeepFQDN: true}
	const kept = "10.0.0.1 n1.example.org n1\n"
	for old, want := range map[string]string{
		kept:                             kept,
		"10.0.0.1 n1.example.org\n":      kept,
		"127.0.1.1 n1.example.org n1\n":  kept,
		"10.0.0.1 n10.example.org n10\n": "10.0.0.1 n1\n",
		"10.9.9.9 n1.other.org\n":        "10.9.9.9 n1.other.org\n10.0.0.1 n1\n",
	} {
		for _, table := range []string{old, want} {
			if got := e.rewrite(table); got != want {
				t.Errorf("%q becomes %q; want %q", table, got, want)
			}
		}
	}
}
