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
	u.Host, u.Absent = "192.0.2.0/255.255.255.224", false
	n.warns(u, "")
}
