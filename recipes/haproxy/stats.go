package haproxy

import (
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
}

// DefaultPassword is the default password of the stats page.
const DefaultPassword = "admin"

// WellKnown reports whether the password is the default. The default is not
// treated as a secret, because masking it would garble words such as admin.sock.
func (s Stats) WellKnown() bool { return s.Password.Reveal() == DefaultPassword }

// Warn adds warnings to the play if the stats page has the default password, and if
// a later haproxy will refuse the names.
func (p Proxy) Warn(play *recipes.Play) {
	for _, name := range p.sharedNames() {
		play.Warn("a frontend and a backend are both called %s, so haproxy will not start after an upgrade to 3.3; rename one of them", name)
	}
	if p = p.WithDefaults(); !p.NoStats && p.Stats.WellKnown() {
		play.Warn("the stats page at %s uses the default password, over plain HTTP; set proxy: {stats: {password: ...}}, or disable the page with proxy: {no_stats: true}", p.Stats.Bind)
	}
}
