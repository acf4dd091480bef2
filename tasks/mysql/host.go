package mysql

import (
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// otherAccounts returns a warning if the user of a new account has accounts for other hosts. The
// task cannot tell a changed Host from a second account, so later runs do not repeat it.
func (u User) otherAccounts(hosts []string) string {
	if hosts == nil {
		return ""
	}
	return warning.DatabaseOtherAccount.Labelf("%s is a new account, so it does not replace the password and privileges of %s; if you have changed Host, remove the old account with Absent",
		u, u.Name+"@"+strings.Join(hosts, ", "+u.Name+"@"))
}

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
