package verify

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/health"
	"github.com/hrun-dev/hrun/recipes/internal/link"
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

// Fit checks that keepalived participates in the named virtual router, and that
// its scripts pass. It reads keepalived's journal since its last start.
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
printf '%s\n' "$log" | ` + sh.Cmd("awk", "-v", "instance=("+name+")", lastState),
		Remedy: "on this node, check journalctl -u keepalived and systemctl status keepalived haproxy",
	}
}

// lastState is an awk program that judges keepalived's log. A router that starts in
// FAULT says so in lower case, or only logs the failed script. A reload repeats the
// results of the scripts that remain.
const lastState = `index($0, instance) == 1 && tolower($2 " " $4) == "entering state" { state = $3 }
$1 == "Reloading" { split("", fails) }
/^VRRP_Script[(]/ && $2 ~ /^(failed|timed_out|succeeded|considered)$/ {
	script = substr($1, 13, length($1) - 13)
	if (!seen[script]++) scripts[++count] = script
	fails[script] = $2 != "succeeded" && $3 != "successful"
}
END {
	for (i = 1; i <= count; i++) if (fails[scripts[i]]) failed = failed scripts[i] " "
	if (failed != "") failed = ": the script " failed "fails"
	if (state == "FAULT") print "keepalived is in the state FAULT and will not claim the VIP" failed
	else if (failed != "") print "keepalived considers this node unhealthy" failed
	else { print (state == "" ? "its journal does not show its state" : state); exit 0 }
	exit 1
}`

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
