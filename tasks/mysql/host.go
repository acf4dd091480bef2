package mysql

import (
	"net/netip"

	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// unmatchedHost returns a warning if Host is in CIDR notation, which the server stores but
// never matches. Only MySQL understands it, since 8.0.23.
func (u User) unmatchedHost(s server) string {
	network, err := netip.ParsePrefix(u.Host)
	if err != nil || !s.mariaDB && (s.major > 8 || s.major == 8 && (s.minor > 0 || s.patch >= 23)) {
		return ""
	}
	instead := "a pattern with %"
	if network.Addr().Is4() {
		mask := netip.PrefixFrom(netip.AddrFrom4([4]byte{255, 255, 255, 255}), network.Bits())
		instead = network.Masked().Addr().String() + "/" + mask.Masked().Addr().String()
	}
	return warning.DatabaseHost.Labelf("nobody can log in as %s, because the server does not understand CIDR notation; set Host to %s", u, instead)
}
