package verify

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/health"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// configuration is the path of haproxy.cfg.
const configuration = "/etc/haproxy/haproxy.cfg"

// machine runs the checks that are local to a node.
func (r Recipe) machine() recipes.Role {
	proxy := r.Proxy.WithDefaults()
	return recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(
			health.Space{Most: r.Verify.Full},
			Fit(r.Router.Name),
			health.Accepted(configuration),
			Answers(proxy.Socket),
		)
		h.Do(health.ServersOf(proxy, r.Verify.Backends)...)
		if r.Gateway.IsValid() {
			h.Do(vrrp.AnswersUser(r.Gateway, r.Router.WithDefaults().ScriptUser))
		}
		return nil
	})
}

// Fit checks that keepalived participates in the named virtual router. It reads
// the state from keepalived's journal since its last start.
func Fit(name string) health.Look {
	return health.Look{
		Name: "keepalived takes part",
		Script: `systemctl is-active --quiet keepalived
case $? in 0) ;; 3|4) echo 'keepalived does not run'; exit 1 ;; *) exit 2 ;; esac
for process in /proc/[0-9]*; do
	{ read -r id called how rest <"$process/stat"; } 2>/dev/null || continue
	case $called,$how in '(keepalived),T') echo 'keepalived has been stopped by a signal: it receives no advertisements and cannot release the VIP'; exit 1 ;; esac
done
invocation=$(systemctl show --property=InvocationID --value keepalived) || exit 2
log=$(journalctl --quiet --output=cat "_SYSTEMD_INVOCATION_ID=$invocation") || exit 2
state=$(printf '%s\n' "$log" | sed -n ` + sh.Script(sh.Quote(`s/^(`+name+`) Entering \([A-Z]*\) STATE.*/\1/p`)) + ` | tail -n 1)
if [ "$state" != FAULT ]; then echo "${state:-its journal does not show its state}"; exit 0; fi
failed=$(printf '%s\n' "$log" | sed -n 's/^VRRP_Script(\([^)]*\)) \(failed\|timed_out\|succeeded\|considered\).*/\1 \2/p' |
	awk '{ last[$1] = $2 } END { for (s in last) if (last[s] == "failed" || last[s] == "timed_out") print s }' | sort | tr '\n' ' ')
echo "keepalived is in the state FAULT and will not claim the VIP: ${failed:+the script ${failed}fails}"
exit 1`,
		Remedy: "on this node, check journalctl -u keepalived and systemctl status keepalived haproxy",
	}
}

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
