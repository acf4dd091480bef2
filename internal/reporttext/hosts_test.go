package reporttext

import (
	"strings"
	"testing"
)

func TestRanges(t *testing.T) {
	for hosts, want := range map[string]string{
		"web03 db web01 web07 web02":          "db web[01-03,07]",
		"web9 web10 web11 web":                "web web[9-11]",
		"web1 web02 web3":                     "web[1,3,02]",
		"web1.dc1 web2.dc1 web3.dc1 web1.dc2": "web[1-3].dc1 web1.dc2",
		"192.0.2.9 192.0.2.10":                "192.0.2.[9-10]",
		"n101 n103 n105 n107 n109 n111 n113":  "n[101,103,105,107,109] n[111,113]",
		"n99999999999999999999 n1":            "n1 n99999999999999999999",
	} {
		if got := strings.Join(Ranges(strings.Fields(hosts)), " "); got != want {
			t.Errorf("%s: got %s, want %s", hosts, got, want)
		}
	}
}
