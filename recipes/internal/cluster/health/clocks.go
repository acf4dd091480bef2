package health

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Clocks checks that the nodes' clocks differ by at most within, which must be at
// least 1 s, the precision of the measurement. Skew makes logs hard to correlate,
// and certificates valid on only some nodes.
func Clocks(nodes []inventory.Host, within time.Duration) recipes.Deferred {
	return Together("the nodes' clocks are together", nodes, `printf '%s\n' "$hrun_ahead"`, func(said []Said) (string, Faults) {
		var faults Faults
		var first, last int
		earliest, latest := "", ""
		for _, s := range said {
			ahead, err := strconv.Atoi(strings.TrimSpace(s.Text))
			if err != nil {
				faults.Add(fmt.Sprintf("%s did not report its time: %q", s.Host, s.Text), "")
				continue
			}
			if earliest == "" || ahead < first {
				first, earliest = ahead, s.Host
			}
			if latest == "" || ahead > last {
				last, latest = ahead, s.Host
			}
		}
		apart := time.Duration(last-first) * time.Second
		if apart > within {
			faults.Add(fmt.Sprintf("the clock of %s is %v ahead of that of %s, and the limit is %v", latest, apart, earliest, within),
				"run date on both, and synchronize the one that is wrong: timedatectl, systemd-timesyncd or chrony")
		}
		return fmt.Sprintf("%v apart at most", apart), faults
	})
}
