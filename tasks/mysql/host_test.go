//go:build soak

package mysql

import "testing"

func TestSoakHostInCIDRNotation(t *testing.T) {
	n := startNotes(t)
	u := n.user("app", nil, nil)
	u.Host = "192.0.2.0/27"
	want := ""
	if n.isMariaDB() {
		want = "set Host to 192.0.2.0/255.255.255.224"
	}
	n.warns(u, want)
	n.Changes(u, "absent -> present")
	n.warns(u, want)
	u.Absent = true
	n.warns(u, "")
	n.Changes(u, "present -> absent")
	u.Host, u.Absent = "192.0.2.0/255.255.255.224", false
	n.warns(u, "")
}

func TestSoakChangedHost(t *testing.T) {
	n := startNotes(t)
	old := n.user("app", privileges{"notes.*": {"ALL"}}, nil)
	old.Host = "%"
	n.warns(old, "")
	n.Changes(old, "absent -> present")
	u := old
	u.Host = "192.0.2.1"
	n.warns(u, "privileges of app@%;")
	n.Changes(u, "absent -> present")
	n.may(old, "SELECT * FROM notes.notes", true)
	n.warns(u, "")
	n.warns(old, "")
}
