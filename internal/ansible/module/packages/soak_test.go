//go:build soak

package packages

import "testing"

func TestSoakZypper(t *testing.T) {
	h := suse(t)
	fails(t, h, "zypper", args{"name": "nosuch", "update_cache": true}, "nosuch")
	fails(t, h, "zypper", args{"name": "/repo/aa-1.0-1.noarch.rpm"}, "unsigned")
	h.Expect("zypper", args{"name": "aa,bb"}, changed)
	h.Expect("zypper", args{"name": "aa", "update_cache": true}, unchanged)
	h.Expect("zypper", args{"name": "aa=1.0,-bb"}, changed)
	h.Expect("zypper", args{"name": "*", "state": "latest"}, changed)
	h.Expect("zypper", args{"name": "aa", "state": "latest"}, unchanged)
	h.Expect("zypper", args{"name": "aa<2"}, changed)
	h.Expect("zypper", args{"name": "*", "state": "dist-upgrade"}, changed)
	h.Expect("zypper", args{"name": "+bb,aa", "state": "latest"}, changed)
	h.Expect("zypper", args{"name": "aa", "state": "absent"}, changed)
	if got := h.Run("rpm -qa").Stdout; got != "bb-1.0-1.noarch\n" {
		t.Errorf("%q is left", got)
	}
}
