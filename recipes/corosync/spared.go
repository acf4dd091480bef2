package corosync

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Spared is a role for a departing node. It fails if the remaining nodes would
// lose quorum.
type Spared struct {
	Nodes  []string  // cluster names of the departing nodes
	Unless sh.Script // optional condition under which quorum may be lost, such as [Maintenance].Passive
}

// On checks the votes, if the host is in a cluster.
func (s Spared) On(h *recipes.Host) error {
	h.Do(spare{Leaving: strings.Join(s.Nodes, " "), Unless: s.Unless})
	return nil
}

// spare is the task of [Spared].
type spare struct {
	Leaving string
	Unless  sh.Script
}

var _ tasks.Task = spare{}

func (s spare) String() string { return "quorum without those who leave" }

// Probe prints how many votes there are without those who leave, and how many
// quorum needs now; or "none" where there is no quorum that could be lost.
// Members are the lines of which the first word is an id; the name is the third,
// or the fourth where there is a quorum device.
func (s spare) Probe() sh.Script {
	return `if ` + cmp.Or(s.Unless, "false") + `; then echo none; exit 0; fi
command -v corosync-quorumtool >/dev/null || { echo none; exit 0; }
state=$(systemctl show --value -p ActiveState corosync) || exit
[ "$state" = active ] || { echo none; exit 0; }
said=$(timeout 10 corosync-quorumtool -s)
case $? in 0) ;; 2) echo none; exit 0 ;; *) exit 1 ;; esac
leaving=` + sh.Word(" "+s.Leaving+" ") + ` votes= quorum=
while read -r first second third fourth rest; do
	case "$first $second" in
	'Total votes:') votes=$third ;;
	Quorum:*) quorum=$second ;;
	*) case $first in ''|*[!0-9]*) ;; *) case $leaving in *" $third "*|*" $fourth "*) votes=$((votes - second)) ;; esac ;; esac ;;
	esac
done <<STATUS
$said
STATUS
echo "$votes $quorum"`
}

// Plan changes nothing. The error says how many votes would be missing.
func (s spare) Plan(got string) (c tasks.Change, err error) {
	if got == "none\n" {
		return c, nil
	}
	var votes, quorum int
	if _, err := fmt.Sscanf(got, "%d %d\n", &votes, &quorum); err != nil {
		return c, fmt.Errorf("probe printed %q", got)
	}
	if votes < quorum {
		return c, fmt.Errorf("without %s there would be %d votes, and quorum needs %d: remove fewer nodes at a time, or bring others back first", s.Leaving, votes, quorum)
	}
	c.Found = fmt.Sprintf("%d votes are left, and quorum needs %d", votes, quorum)
	return c, nil
}

// Sample is a host without a cluster.
func (spare) Sample() (before, after string) { return "none\n", "none\n" }
