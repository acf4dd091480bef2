package pacemaker

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestWaitEndsOnceEveryNodeHasGivenUp(t *testing.T) {
	history := func(node, failures string) string {
		return `<node name="` + node + `"><resource_history id="proxy" migration-threshold="2" fail-count="` + failures + `"/></node>`
	}
	h := taskstest.NewHost(t, "dash", nil)
	for _, c := range []struct {
		here, there    string
		optional, ends bool
	}{
		{"INFINITY", "INFINITY", false, true},
		{"2", "INFINITY", false, true},
		{"INFINITY", "1", false, false},
		{"0", "INFINITY", false, false},
		{"INFINITY", "INFINITY", true, false},
	} {
		status := `<current_dc present="true"/><node name="a" id="1" online="true"/><node name="b" id="2" online="true"/><node name="c" id="3" online="false"/>
<resource id="proxy" role="Stopped" managed="true" nodes_running_on="0"/><node_history>` + history("a", c.here) + history("b", c.there) + "</node_history>"
		s := Serving{Node: "a", Resources: []Served{{ID: "proxy", Optional: c.optional}}}
		r := h.Run(sh.Subshell("status=" + sh.Word(status) + "\n" + s.assess() + s.abandoned()))
		if (r.Status == 126) != c.ends || r.Stderr != "" {
			t.Errorf("%+v: %+v", c, r)
		}
	}
}
