// Package crmmon queries and parses the cluster status that crm_mon(8) prints as XML.
package crmmon

import (
	"encoding/xml"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Snapshot sets $status to the cluster's state, or to nothing if pacemaker is not
// installed, and $addresses to the node's addresses. crm_mon exits 102 if pacemaker
// is not running. Tasks share it as the query of their questions.
const Snapshot sh.Script = `{
status=$(timeout 20 crm_mon -1 --inactive --output-as=xml)
case $? in 0|127) ;; 102) status=down ;; *) false ;; esac && addresses=$(ip -o address show)
}`

// Begin is the text with which the status starts.
const Begin = "<pacemaker-result"

// Parse reads the status, and ignores any text before it.
func Parse(text string) (s Status, err error) {
	err = xml.Unmarshal([]byte(text[max(strings.Index(text, Begin), 0):]), &s)
	return s, err
}

// Status is the cluster as one node sees it.
type Status struct {
	XMLName xml.Name `xml:"pacemaker-result"`
	DC      struct {
		Present bool   `xml:"present,attr"`
		Name    string `xml:"name,attr"`
		Quorum  bool   `xml:"with_quorum,attr"`
	} `xml:"summary>current_dc"`
	Options struct {
		Policy      string `xml:"no-quorum-policy,attr"`
		Maintenance bool   `xml:"maintenance-mode,attr"`
		StopAll     bool   `xml:"stop-all-resources,attr"`
	} `xml:"summary>cluster_options"`
	Nodes     []Node    `xml:"nodes>node"`
	Resources Container `xml:"resources"`
	Bans      []Ban     `xml:"bans>ban"`
	Failures  []Failure `xml:"failures>failure"`
	History   []struct {
		Node      string `xml:"name,attr"`
		Resources []struct {
			ID        string `xml:"id,attr"`
			Failures  string `xml:"fail-count,attr"` // a number, or INFINITY
			Threshold int    `xml:"migration-threshold,attr"`
		} `xml:"resource_history"`
	} `xml:"node_history>node"`
	Exit struct {
		Code    int      `xml:"code,attr"`
		Message string   `xml:"message,attr"`
		Errors  []string `xml:"errors>error"`
	} `xml:"status"`
}

// Node is a member of the cluster.
type Node struct {
	Name          string `xml:"name,attr"`
	Online        bool   `xml:"online,attr"`
	Standby       bool   `xml:"standby,attr"`
	StandbyOnFail bool   `xml:"standby_onfail,attr"`
	Maintenance   bool   `xml:"maintenance,attr"`
	Pending       bool   `xml:"pending,attr"`
	Unclean       bool   `xml:"unclean,attr"`
	FeatureSet    string `xml:"feature_set,attr"`
}

// Container holds resources: the cluster, a group or a clone.
type Container struct {
	Primitives []Resource  `xml:"resource"`
	Groups     []Container `xml:"group"`
	Clones     []Container `xml:"clone"`
}

// Resource is a primitive, or an instance of a cloned one.
type Resource struct {
	ID         string `xml:"id,attr"`
	Role       string `xml:"role,attr"`
	TargetRole string `xml:"target_role,attr"`
	Orphaned   bool   `xml:"orphaned,attr"`
	Blocked    bool   `xml:"blocked,attr"`
	Managed    bool   `xml:"managed,attr"`
	Failed     bool   `xml:"failed,attr"`
	On         []struct {
		Name string `xml:"name,attr"`
	} `xml:"node"`
}

// Failure is a failed action that has not been cleared.
type Failure struct {
	Operation string `xml:"op_key,attr"`
	Task      string `xml:"task,attr"`
	Node      string `xml:"node,attr"`
	Status    string `xml:"exitstatus,attr"`
	Code      string `xml:"exitcode,attr"`
	Reason    string `xml:"exitreason,attr"`
	At        string `xml:"last-rc-change,attr"`
}

// Ban is a location constraint with a negative score.
type Ban struct {
	ID       string `xml:"id,attr"`
	Resource string `xml:"resource,attr"`
	Node     string `xml:"node,attr"`
	Weight   string `xml:"weight,attr"`
}

// Absolute reports whether the ban is more than a preference.
func (b Ban) Absolute() bool { return b.Weight == "-INFINITY" || b.Weight == "-1000000" }

// Online returns the names of the nodes that are online and have joined, in crm_mon's order.
func (s Status) Online() (names []string) {
	for _, n := range s.Nodes {
		if n.Online && !n.Pending {
			names = append(names, n.Name)
		}
	}
	return names
}

// All returns the primitives, including those in groups and clones.
func (c Container) All() []Resource {
	all := slices.Clone(c.Primitives)
	for _, inner := range slices.Concat(c.Groups, c.Clones) {
		all = append(all, inner.All()...)
	}
	return all
}
