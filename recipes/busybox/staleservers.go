package busybox

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// staleServers removes the mock API servers that are no longer listed or have
// moved, and releases their addresses, which a real server may now use.
type staleServers struct {
	Dir  string            // has the settings file of each server
	Keep map[string]string // wanted settings, by name
}

var _ tasks.Sampler = staleServers{}

func (staleServers) String() string { return "stale API servers" }

// Probe prints each server's name and settings on one line.
func (s staleServers) Probe() sh.Script {
	return "for f in " + sh.Word(s.Dir) + `/*; do
	[ -e "$f" ] || continue
	settings=$(tr '\n' ' ' <"$f") || exit
	printf '%s %s\n' "${f##*/}" "$settings"
done`
}

// Plan removes a server's file last, so that the next run finishes an interrupted
// removal.
func (s staleServers) Plan(got string) (c tasks.Change, err error) {
	for line := range strings.Lines(got) {
		name, settings, _ := strings.Cut(strings.TrimSpace(line), " ")
		if want, listed := s.Keep[name]; listed && slices.Equal(strings.Fields(settings), strings.Fields(want)) {
			continue
		}
		c.Differ(name, settings, "absent", sh.Subshell("f="+sh.Word(s.Dir+"/"+name)+"\n"+sh.Cmd("systemctl", "disable", "--now", apiUnit(name))+` && . "$f" || exit
case $(ip -o address show) in
*" $ADDRESS/32 "*) ip address del "$ADDRESS/32" dev "$NIC" || exit ;;
esac
rm "$f"`))
	}
	return c, nil
}

// Sample simulates a host without stale servers.
func (staleServers) Sample() (before, after string) { return "", "" }
