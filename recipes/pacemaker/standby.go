package pacemaker

import (
	"encoding/xml"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Standby puts a node in standby for maintenance. It can run on any node, and is
// stored in the cluster configuration, so it survives restarts and crashes.
//
// hrun marks the node with the attribute hrun-standby. A standby that an
// administrator set is left unchanged in both directions. One that lasts only until
// pacemaker stops is set again when hrun's own ends.
//
// Use [Drained] to wait for the resources to move.
type Standby struct {
	Node string // its name in the cluster
	Off  bool   // end the standby, if hrun started it
}

var (
	_ tasks.Task    = Standby{}
	_ tasks.Sampler = Standby{}
)

// standbyMark is the attribute of the nodes that hrun has put in standby.
const standbyMark = "hrun-standby"

// String returns "NODE in standby" or "NODE back from standby".
func (s Standby) String() string {
	if s.Off {
		return s.Node + " back from standby"
	}
	return s.Node + " in standby"
}

// nodeName matches a valid node name, which is a host name.
var nodeName = lazyregexp.New(`^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$`)

// Validate rejects an invalid node name.
func (s Standby) Validate() error {
	if !nodeName().MatchString(s.Node) {
		return fmt.Errorf("%q is not a valid node name", s.Node)
	}
	return nil
}

// Probe prints the node's part of the cluster configuration, or "unknown" if there
// is none (status 105, CRM_EX_NOSUCH).
func (s Standby) Probe() sh.Script {
	return `node=$(` + sh.Cmd("timeout", "20", "cibadmin", "--query", "--xpath", `//nodes/node[@uname="`+s.Node+`"]`) + `)
case $? in
0) printf '%s\n' "$node" ;;
105) echo unknown ;;
*) exit 1 ;;
esac`
}

// Plan starts or ends the standby.
func (s Standby) Plan(got string) (c tasks.Change, err error) {
	if got == "unknown\n" {
		return c, fmt.Errorf("the cluster has no node %s", s.Node)
	}
	set, err := nodeAttributes(got)
	if err != nil {
		return c, err
	}
	standby, ours := isTrue(set["standby"]), isTrue(set[standbyMark]) || set[standbyMark] == overTransient
	switch {
	case !s.Off && !standby:
		c.Differ("standby", "off", "on", sh.Lines(s.mark(), s.set("standby", "--update", "on")))
	case s.Off && ours:
		was := "on"
		if !standby {
			was = "off, but marked" // somebody was faster
		}
		want, end := "off", sh.Lines(s.set("standby", "--delete"), s.set(standbyMark, "--delete"))
		if set[standbyMark] == overTransient {
			want, end = "on until pacemaker stops, as before", sh.Lines(s.transient("--update", "on")+" >&2", end)
		}
		c.Differ("standby", was, want, end)
	}
	return c, nil
}

// overTransient is the value of the mark on a node that already had a transient standby.
const overTransient = "transient"

// mark records that the standby is hrun's, and whether it covers a transient one.
func (s Standby) mark() sh.Script {
	return `case $(` + s.transient("--query", "--default", "off") + `) in
` + maintenance.True + `) ` + s.set(standbyMark, "--update", overTransient) + ` ;;
*) ` + s.set(standbyMark, "--update", "on") + ` ;;
esac`
}

func (s Standby) transient(action ...string) sh.Script {
	return sh.Cmd("timeout", append([]string{"20", "crm_attribute", "--quiet", "--lifetime", "reboot", "--node", s.Node, "--name", "standby"}, action...)...)
}

// set changes a node attribute. Deleting a missing one is not an error.
func (s Standby) set(name string, to ...string) sh.Script {
	return sh.Cmd("timeout", append([]string{"20", "crm_attribute", "--quiet", "--lifetime", "forever", "--node", s.Node, "--name", name}, to...)...) + " >&2"
}

// nodeAttributes reads the attributes of a node from the cluster's
// configuration.
func nodeAttributes(node string) (map[string]string, error) {
	var read struct {
		XMLName xml.Name `xml:"node"`
		Sets    []struct {
			Pairs []struct {
				Name  string `xml:"name,attr"`
				Value string `xml:"value,attr"`
			} `xml:"nvpair"`
		} `xml:"instance_attributes"`
	}
	if err := xml.Unmarshal([]byte(node), &read); err != nil {
		return nil, errors.Join(fmt.Errorf("the probe printed %q, want one node", node), err)
	}
	set := map[string]string{}
	for _, s := range read.Sets {
		for _, p := range s.Pairs {
			set[p.Name] = p.Value
		}
	}
	return set, nil
}

// isTrue reads a value as pacemaker does (crm_str_to_boolean).
func isTrue(value string) bool {
	return slices.Contains([]string{"true", "on", "yes", "y", "1"}, strings.ToLower(value))
}

// Sample returns the probe output before and after the change.
func (s Standby) Sample() (before, after string) {
	serves := `<node id="1" uname="` + s.Node + `"/>` + "\n"
	stands := `<node id="1" uname="` + s.Node + `"><instance_attributes id="a"><nvpair id="a-mark" name="hrun-standby" value="on"/><nvpair id="a-standby" name="standby" value="on"/></instance_attributes></node>` + "\n"
	if s.Off {
		return stands, serves
	}
	return serves, stands
}
