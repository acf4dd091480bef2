package availability

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/crmmon"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// source prints a node's [view], or only its version if it has never had the VIP's resource. It
// asks the network for the VIP only if a node is missing, which takes seconds.
func source(vip maintenance.VIP) sh.Script {
	return `command -v crm_mon >/dev/null || exit 0
` + installed + maintenance.Property + vip.Functions() + `locate || exit 0
echo "vip: $vip"
status=$(timeout 20 crm_mon -1 --inactive --output-as=xml 2>/dev/null) || status=
if held; then
	echo 'held: yes'
else
	case $status in ''|*' online="false"'*) ! taken || echo 'taken: yes' ;; esac
fi
if worker=$(pgrep -n ` + liveness.Processes + `) && ! grep -qs '^State:.T' "/proc/$worker/status"; then echo 'proxy: yes'; fi
[ -n "$status" ] || exit 0
(property ` + maintenance.Mark + ` && echo "mark: $said")
timeout 20 cibadmin --query --xpath "//node[.//nvpair[@name='hrun-standby']]" 2>/dev/null | sed -n 's/.*<node .* uname="\([^"]*\)".*/upgrading \1: yes/p'
timeout 10 corosync-quorumtool -s | grep -E '^(Total votes|Quorum|Flags):'
printf '%s\n' "$status"`
}

// view is the cluster as one node sees it.
type view struct {
	host          string
	facts         map[string]string // the lines of source before the status
	crmmon.Status                   // zero if pacemaker does not answer
}

func parse(host, text string) view {
	v := view{host: host, facts: map[string]string{}}
	head, _, _ := strings.Cut(text, crmmon.Begin)
	for line := range strings.Lines(head) {
		key, value, _ := strings.Cut(line, ":")
		v.facts[key] = strings.TrimSpace(value)
	}
	v.Status, _ = crmmon.Parse(text) // like no answer, which other checks report
	return v
}

func (v view) has(fact string) bool { return v.facts[fact] != "" }

func (v view) answers() bool { return len(v.Nodes) > 0 }

func (v view) flag(name string) bool { return slices.Contains(strings.Fields(v.facts["Flags"]), name) }

// blocked reports whether the lack of quorum keeps resources from starting.
func (v view) blocked() bool {
	return v.answers() && !v.flag("Quorate") && v.Options.Policy != "ignore"
}

// interrupted reports whether maintenance mode is on, and is hrun's own.
func (v view) interrupted() bool { return v.Options.Maintenance && v.facts["mark"] == "hrun" }

func (v view) online(name string) bool {
	return slices.ContainsFunc(v.Nodes, func(n crmmon.Node) bool { return n.Name == name && n.Online })
}
