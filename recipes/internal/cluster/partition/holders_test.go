package partition

import (
	"errors"
	"net/netip"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vip"
)

func TestHolders(t *testing.T) {
	const four, six = "2: eth0 inet 192.0.2.9/24 scope global\n", "2: eth0 inet6 2001:db8::9/64 scope global\n"
	check := Holders{
		Removed: []inventory.Host{{Name: "c"}},
		VIPs:    []vip.Address{{VIP: netip.MustParsePrefix("192.0.2.9/24")}, {VIP: netip.MustParsePrefix("2001:db8::9/64")}},
	}
	for _, c := range []struct{ a, b, removed, want string }{
		{four + six, "", "", ""},
		{four + six, "", "failed", ""},
		{"", "reported", "", ""},
		{four + six, "failed", "", "failed"},
		{four + six, six, "", "2 nodes hold 2001:db8::9, a and b (split-brain)"},
		{four + six, "", four, "2 nodes hold 192.0.2.9, a and c (split-brain)"},
		{six, "1: lo inet 127.0.0.1/8\n", "1: lo inet 127.0.0.1/8\n", "no node holds 192.0.2.9: the service is down"},
	} {
		var answers []recipes.Answer
		for i, text := range []string{c.a, c.b, c.removed} {
			answers = append(answers, recipes.Answer{Host: "abc"[i : i+1], Printed: text, Unasked: text == "reported"})
			if text == "failed" || text == "reported" {
				answers[i].Err = errors.New(text)
			}
		}
		if got := check.judge(answers).Error(); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
