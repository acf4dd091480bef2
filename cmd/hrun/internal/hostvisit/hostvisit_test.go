package hostvisit

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
)

func TestEachStateDirectoryIsVisitedOnce(t *testing.T) {
	for _, c := range []struct {
		become       bool
		state        string
		want         []bool // whether each account uses become
		loginBecomes bool
	}{
		{want: []bool{false}},
		{state: "/state", want: []bool{false}},
		{become: true, want: []bool{true, false}},
		{become: true, state: "/state", want: []bool{true}, loginBecomes: true},
	} {
		var host inventory.Host
		host.Connection.Become.Enabled = c.become
		host.Connection.State = c.state
		var got []bool
		for _, account := range Accounts(host) {
			got = append(got, account.Connection.Become.Enabled)
		}
		loginBecomes := LoginAccount(host).Connection.Become.Enabled
		if !slices.Equal(got, c.want) || loginBecomes != c.loginBecomes {
			t.Errorf("%+v: got %v and %v", c, got, loginBecomes)
		}
	}
}
