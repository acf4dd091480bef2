package image_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/image"
)

func TestDHCPClientOfEachRelease(t *testing.T) {
	for suite, want := range map[string]string{"trixie": ",isc-dhcp-client,", "forky": ",dhcpcd-base,", "sid": ",dhcpcd-base,"} {
		if got := (image.Release{Distribution: "debian", Suite: suite}).Packages(); !strings.Contains(got, want) {
			t.Errorf("%s has %s", suite, got)
		}
	}
}
