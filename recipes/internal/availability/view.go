package availability

import (
	"encoding/xml"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/maintenance"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// source prints a node's [view], or nothing if it has never had the VIP's resource. It
// asks the network for the VIP only if a node is missing, which takes seconds.
func source(vip maintenance.VIP) sh.Script {
	return `command -v crm_mon >/dev/null || exit 0
` + maintenance.Property + vip.Functions() + `locate || exit 0
echo "vip: $vip"
status=$(timeout 20 crm_mon -1 --inactive --output-as=xml 2>/dev/null) || status=
if held; then
	echo 'held: yes'
else
	case $status in ''|*' online="false"'*) ! taken || echo 'taken: yes' ;; esac
fi
if worker=$(pgrep -n -x haproxy) && ! grep -qs '^State:.T' "/proc/$worker/status"; then echo 'proxy: yes'; fi
[ -n "$status" ] || exit 0
(property ` + maintenance.Mark + ` && echo "mark: $said")
timeout 20 cibadmin --query --xpath "//node[.//nvpair[@name='hrun-standby']]" 2>/dev/null | sed -n 's/.*<node .* uname="\([^"]*\)".*/upgrading \1: yes/p'
timeout 10 corosync-quorumtool -s | grep -E '^(Total votes|Quorum|Flags):'
printf '%s\n' "$status"`
}

// view is the cluster as one node sees it.
type view struct {
	host  string
	facts map[string]string // the lines of source before the status
	status
}

// status is the part of crm_mon's output that matters here. It is zero if pacemaker
// does not answer.
type status struct {
	DC struct {
		Present bool `xml:"present,attr"`
		Quorum  bool `xml:"with_quorum,attr"`
	} `xml:"summary>current_dc"`
	Options struct {
		Policy      string `xml:"no-quorum-policy,attr"`
		Maintenance bool   `xml:"maintenance-mode,attr"`
	} `xml:"summary>cluster_options"`
	Nodes     []node `xml:"nodes>node"`
	Resources []struct {
		ID      string `xml:"id,attr"`
		Managed bool   `xml:"managed,attr"`
	} `xml:"resources>resource"`
	Bans []ban `xml:"bans>ban"`
}

// ban is a location constraint with a negative score.
type ban struct {
	ID       string `xml:"id,attr"`
	Resource string `xml:"resource,attr"`
	Node     string `xml:"node,attr"`
	Weight   string `xml:"weight,attr"`
}

func (b ban) absolute() bool { return b.Weight == "-INFINITY" || b.Weight == "-1000000" }

type node struct {
	Unclean     bool   `xml:"unclean,attr"`
	Name        string `xml:"name,attr"`
	Online      bool   `xml:"online,attr"`
	Standby     bool   `xml:"standby,attr"`
	Maintenance bool   `xml:"maintenance,attr"`
}

func parse(host, text string) view {
	v := view{host: host, facts: map[string]string{}}
	head, status, found := strings.Cut(text, "<pacemaker-result")
	for line := range strings.Lines(head) {
		key, value, _ := strings.Cut(line, ":")
		v.facts[key] = strings.TrimSpace(value)
	}
	if found {
		_ = xml.Unmarshal([]byte("<pacemaker-result"+status), &v.status) // like no answer, which other checks report
	}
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
	return slices.ContainsFunc(v.Nodes, func(n node) bool { return n.Name == name && n.Online })
}
