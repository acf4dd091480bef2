package verify

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/supervise"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// configuration is the path of haproxy.cfg.
const configuration = "/etc/haproxy/haproxy.cfg"

// machine runs the checks that are local to a node.
func (r Recipe) machine(routers []keepalived.Named) recipes.Role {
	proxy := r.Proxy.WithDefaults()
	return recipes.RoleFunc(func(h *recipes.Host) error {
		for _, n := range routers {
			if n.Host == h.Name {
				h.Do(link.Up{Host: h.Name, NICs: n.Interfaces()})
			}
		}
		h.Do(health.Space{Most: r.Verify.Full}, health.Router{Look: Fit(r.Router.Name), Host: h.Name})
		if !r.NoSupervision {
			h.Do(r.watched())
		}
		h.Do(health.Accepted(configuration), Answers(proxy.Socket), duplicate.Check{})
		h.Do(health.ServersOf(proxy, r.Verify.Backends)...)
		if r.Gateway.IsValid() {
			h.Do(vrrp.AnswersUser(r.Gateway, r.Router.WithDefaults().ScriptUser))
		}
		return nil
	})
}

// watched checks that a watchdog gets keepalived's heartbeats, which takes a moment after
// a start. On a node that an earlier build has set up, that is systemd's, which does not show
// it before version 246.
func (r Recipe) watched() health.Look {
	return health.Look{
		Name: "systemd watches keepalived",
		Script: `set -- $(systemctl --version)
[ "$2" -ge 246 ] || systemctl cat vrrp-watchdog >/dev/null 2>&1 || exit 0
for try in 1 2 3 4 5 6 7 8; do
	[ $try = 1 ] || sleep 1
	! ` + supervise.Beating + ` && systemctl is-active --quiet keepalived || exit 0
	case $(systemctl show --value -p WatchdogUSec keepalived) in 0 | infinity) ;; *) exit 0 ;; esac
done
echo 'no heartbeat reaches vrrp-watchdog.service, so a keepalived that hangs would keep the VIPs'
exit 1`,
		Remedy: r.apply() + "; if this remains, see journalctl -u vrrp-watchdog",
	}
}

// Fit checks that keepalived participates in the named virtual router, and that
// its scripts pass. It reads keepalived's journal since its last start.
func Fit(name string) health.Look { return health.TakesPart(name) }

// Answers checks that haproxy responds within three seconds, to detect a hung
// process.
func Answers(socket string) health.Look {
	return health.Look{
		Name: "haproxy answers",
		Script: sh.Cmd("perl", "-MIO::Socket::UNIX", "-e", `$SIG{ALRM} = sub { print "haproxy runs, and does not answer at $ARGV[0]: it hangs, and so do its clients\n"; exit 1 };
alarm 3;
my $haproxy = IO::Socket::UNIX->new(Peer => $ARGV[0]);
if (!$haproxy) {
	die "$ARGV[0]: $!\n" unless $!{ENOENT} || $!{ECONNREFUSED};
	print "haproxy does not run\n";
	exit 1;
}
print $haproxy "show info\n";
while (<$haproxy>) { if (/^Version: *(\S+)/) { print "version $1\n"; exit } }
die "haproxy does not tell its version at $ARGV[0]\n";`, socket),
		Remedy: "on this node, check systemctl status haproxy; if it hangs, run: systemctl restart haproxy",
	}
}
