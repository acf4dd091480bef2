package cib_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/cib"
)

func withOption(name, value string) string {
	return `<configuration><crm_config><cluster_property_set id="s"><nvpair id="p" name="` + name + `" value="` + value + `"/></cluster_property_set></crm_config></configuration>`
}

func TestRenamedOptionIsTheSameOption(t *testing.T) {
	for value, want := range map[string]string{"false": "", "true": "-property fencing-enabled=true\n+property fencing-enabled=no\n"} {
		change, err := cib.Configuration{Properties: cib.Values{"stonith-enabled": "no"}}.Plan(withOption("fencing-enabled", value))
		if got := lines(change); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", value, got, err, want)
		}
	}
}

func TestDroppedClasses(t *testing.T) {
	for version, refused := range map[string]bool{"2.1.5-a3f44794f94": false, "3.0.0-3.0.0": true} {
		_, err := cib.Configuration{Primitives: []cib.Primitive{{ID: "a", Agent: "nagios:check_tcp"}}}.Plan(withOption("dc-version", version))
		if (err != nil) != refused {
			t.Errorf("%s: %v", version, err)
		}
	}
}

func TestWarningsDoNotBlockAChange(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.run(`for id in a b; do cibadmin --create --scope resources --xml-text '<primitive id="'$id'" class="ocf" provider="pacemaker" type="Dummy"/>'; done
cibadmin --create --scope constraints --xml-text '<rsc_order id="old" score="INFINITY" first="a" then="b"/>'`)
	c.differs(cib.Configuration{Properties: cib.Values{"stonith-enabled": "no"}, Settle: -1}, "+property stonith-enabled=no\n")
	c.run("! crm_verify --xml-file cib.xml")
}

func TestNeedsQuorum(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	wanted := cib.Configuration{Properties: cib.Values{"stonith-enabled": "no"}, Settle: -1, NeedsQuorum: true}
	c.run(`sed -i 's/^<cib /&have-quorum="0" /' cib.xml`)
	if _, r := c.Apply(wanted); r.Status == 0 || !strings.Contains(r.Stderr, "no quorum") {
		t.Errorf("without quorum: %+v", r)
	}
	c.run(`sed -i 's/have-quorum="0"/have-quorum="1"/' cib.xml`)
	c.differs(wanted, "+property stonith-enabled=no\n")
}
