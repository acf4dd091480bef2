package human

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/reporttext"
)

const widestHosts = 28 // columns that a list of hosts may take within a line

// hostColumn returns the width that aligns single hosts and whole series.
func hostColumn(o Options) (n int) {
	names := o.Hosts
	if !o.Verbose && !o.Whole {
		names = reporttext.Ranges(names)
	}
	for _, name := range names {
		n = max(n, width(name))
	}
	return min(n, widestHosts)
}

// hostLabel names the hosts within a line. If that takes too much room, label counts
// them, and list has the names.
func hostLabel(hosts []string) (label, list string) {
	all := reporttext.Ranges(hosts)
	list = strings.Join(all, ", ")
	if len(all) == 1 || width(list) <= widestHosts {
		return list, ""
	}
	return fmt.Sprintf("%d hosts", len(hosts)), list
}
