package partition

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vip"
)

// sees returns what source prints in the cluster of a, b and c.
func sees(members, flags string) string {
	text := "Ring ID:          1.9\nFlags:            " + flags + " \n    Nodeid      Votes    Qdevice Name\n"
	for _, m := range members {
		text += fmt.Sprintf("         %d          1    A,V,NMW %c\n", m-'a'+1, m)
	}
	text += "         0          0            Qdevice (votes 1)\n"
	for i, n := range "abc" {
		text += fmt.Sprintf("nodelist.node.%d.name (str) = %c\nnodelist.node.%[1]d.ring0_addr (str) = 192.0.2.1%[1]d\n", i, n)
	}
	return text
}

func TestJudge(t *testing.T) {
	const (
		unreachable, stopped = "unreachable", ""
		holds                = "2: eth0    inet 192.0.2.9/24 scope global secondary eth0\n"
		hung                 = "corosync does not answer on a: b, c see each other, with quorum; 192.0.2.9 is on a and c"
		split                = "the cluster is split: a sees only itself, without quorum; b, c see each other, with quorum; 192.0.2.9 is on c"
	)
	all, alone, pair := sees("abc", "Quorate"), sees("a", ""), sees("bc", "Quorate")
	for name, c := range map[string]struct {
		a, b, c           string
		repairing, strict string // the start of the result
	}{
		"whole":              {all, all, all, "ok", "ok"},
		"new":                {stopped, stopped, stopped, "ok", "ok"},
		"one stopped":        {stopped, pair, pair, "ok", "ok"},
		"member without SSH": {unreachable, all, all, "ok", "ok"},
		"split":              {alone, pair, pair + holds, split, split},
		"harmless drift":     {alone + "totem.token (u32) = 9000\n", pair, pair + holds, split, split},
		"another key":        {alone + "key 12ab  -\n", pair, pair + holds, "ok", split},
		"another cipher":     {alone + "totem.crypto_cipher (str) = aes128\n", pair, pair + holds, "ok", split},
		"newcomer":           {alone + "pacemaker passive\n", pair, pair + holds, "ok", split},
		"key and network":    {alone + "key 12ab  -\n", sees("b", ""), sees("c", ""), "the cluster is split", "the cluster is split"},
		"one down":           {unreachable, pair, pair, "warning", "warning"},
		"only the minority":  {alone, unreachable, unreachable, "the cluster may be split", "the cluster may be split"},
		"hung":               {holds + "corosync hangs\n", pair, pair + holds, hung, hung},
		"can regain quorum":  {alone, stopped, unreachable, "warning", "warning"},
	} {
		var answers []recipes.Answer
		for i, text := range []string{c.a, c.b, c.c} {
			answers = append(answers, recipes.Answer{Host: "abc"[i : i+1], Printed: text})
			if text == unreachable {
				answers[i].Err = errors.New(text)
			}
		}
		for repairs, want := range map[bool]string{true: c.repairing, false: c.strict} {
			warning, faults := Check{Repairs: repairs, VIPs: []vip.Address{{VIP: netip.MustParsePrefix("192.0.2.9/24")}}}.judge(answers)
			got := "ok"
			if len(faults) > 0 {
				got = faults.Error()
			} else if warning != "" {
				got = "warning: " + warning
			}
			if !strings.HasPrefix(got, want) {
				t.Errorf("%s, repairs %t:\n got %s\nwant %s", name, repairs, got, want)
			}
		}
	}
}

func TestNewAddressExplainsASplit(t *testing.T) {
	views := []view{parse("a", sees("a", "")), parse("b", sees("bc", "Quorate"))}
	for address, want := range map[string]bool{"192.0.2.10": false, "198.51.100.10": true} {
		if got := (Check{Addresses: map[string]netip.Addr{"a": netip.MustParseAddr(address)}}).explained(views); got != want {
			t.Errorf("%s: explained is %t", address, got)
		}
	}
}
