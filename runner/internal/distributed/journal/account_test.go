package journal_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
)

func TestASuccessorEntersAnAccountWithItsOwnLogin(t *testing.T) {
	host := func(c inventory.Connection) inventory.Host { return inventory.Host{Name: "web", Connection: c} }
	listed := inventory.Connection{User: "first", Port: 22, Become: inventory.Become{Password: "first-password"}}
	played := listed
	played.Port, played.Become.Enabled, played.Become.User = 2222, true, "postgres"
	a := journal.AccountOf(host(played), host(listed))
	if strings.Contains(fmt.Sprint(a), "first") || a.Become.Password != "" {
		t.Errorf("the account has the first worker's login: %+v", a)
	}
	got, err := a.Of(host(inventory.Connection{User: "second", Port: 22, Become: inventory.Become{Password: "second-password"}}))
	want := inventory.Connection{User: "second", Port: 2222, Become: inventory.Become{Enabled: true, User: "postgres", Password: "second-password"}}
	if err != nil || !reflect.DeepEqual(got.Connection, want) {
		t.Errorf("got %+v, %v", got.Connection, err)
	}
}

func TestALocalAccountIsOnlyReachedFromItsMachine(t *testing.T) {
	local := inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local, Scope: "project"}}
	a := journal.AccountOf(local, inventory.Host{})
	if got, err := a.Of(inventory.Host{}); err != nil || !reflect.DeepEqual(got, local) {
		t.Errorf("got %+v, %v", got, err)
	}
	a.Machine += "-2"
	if _, err := a.Of(inventory.Host{}); err == nil {
		t.Error("another machine counts as this one")
	}
}
