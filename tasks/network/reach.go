package network

import "github.com/hrun-dev/hrun/tasks/sh"

// reach returns a script that fails if the kernel would reject the route,
// because the interface is missing or down or the gateway is not directly
// reachable.
func (r Route) reach() sh.Script {
	f := sh.Script(family(r.To.Addr()))
	s := "d=" + sh.Word(r.Device)
	if r.Device != "" {
		s += `
case $(ip -o link show dev "$d" 2>/dev/null) in
*[,\<]UP[,\>]*) ;;
'') echo "there is no interface $d" >&2; exit 1 ;;
*) echo "interface $d is down" >&2; exit 1 ;;
esac`
	}
	if !r.Via.IsValid() {
		return s
	}
	own := sh.Script("broadcast") // rejected as a gateway even on a connected network
	if f == "-6" {
		own = "local"
	}
	return s + `
v=` + sh.Word(r.Via.String()) + `
l=$(ip ` + f + ` route show table all match "$v") || exit
printf '%s\n' "$l" | d=$d awk '
/ via / || /^(unreachable|blackhole|prohibit|throw|multicast|anycast) / { next }
{ for (i = 2; i < NF; i++) if ($i == "dev" && (ENVIRON["d"] == "" || $(i + 1) == ENVIRON["d"])) if ($1 == "` + own + `") bad = 1; else ok = 1 }
END { exit bad || !ok }' || {
	echo "the gateway $v is not on a network of ${d:-any interface that is up}" >&2
	exit 1
}`
}
