package aptget

import (
	"cmp"
	"slices"
	"strings"
	"testing"
)

func TestCompareVersions(t *testing.T) {
	ordered := strings.Fields("1.0~~ 1.0~rc1 1.0 1.0-1~bpo 1.0-1 1.0-1+b1 1.0-02 1.0a 1.0+dfsg 1.0.1 1.2 1.10 1:0.1 10:0")
	for _, a := range ordered {
		for _, b := range ordered {
			if compareVersions(a, b) != cmp.Compare(slices.Index(ordered, a), slices.Index(ordered, b)) {
				t.Errorf("%s and %s are in the wrong order", a, b)
			}
		}
	}
}
