package haproxy

import (
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Stats configures the stats page.
type Stats struct {
	Bind string // listen address of the stats page, ADDRESS:PORT; default "*:32700"
	Path string // URL path of the stats page; default "/"
	User string // user name for the stats page; default "admin"

	// Password protects the stats page, and is sent unencrypted; default "admin". That
	// password offers no protection. Any other value is treated as a secret, and makes the
	// configuration readable only by root.
	Password sh.Secret

	Metrics bool // serve haproxy's Prometheus metrics at /metrics, on the same port and behind the same login; default false
}

// DefaultPassword is the default password of the stats page.
const DefaultPassword = "admin"

// WellKnown reports whether the password is the default. The default is not
// treated as a secret, because masking it would garble words such as admin.sock.
func (s Stats) WellKnown() bool { return s.Password.Reveal() == DefaultPassword }

// Warn adds warnings to the play if the stats page has the default password, and if
// a later haproxy will refuse the names.
func (p Proxy) Warn(play *recipes.Play) { p.WarnUnder(play, "proxy") }

// WarnUnder is like Warn for a proxy that users configure under that parameter, such as
// "hapx.proxy".
func (p Proxy) WarnUnder(play *recipes.Play, parameter string) {
	for _, name := range p.sharedNames() {
		play.Warn("%s", warning.HAProxyDuplicateName.Labelf("a frontend and a backend are both called %s, so haproxy will not start after an upgrade to 3.3; rename one of them", name))
	}
	p = p.WithDefaults()
	if !p.NoStats && p.Stats.WellKnown() {
		play.Warn("%s", warning.DefaultStatsPassword.Labelf("the stats page at %s uses the default password, over plain HTTP. Set %s.stats.password, or %[2]s.no_stats", p.Stats.Bind, parameter))
	}
}
