package verify_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/recipes/vrrp/verify"
)

func TestAvailabilityComesFirst(t *testing.T) {
	const (
		master, backup = "holds\nbackends reaches\nwell MASTER\n", "backends reaches\nwell BACKUP\n"
		lost, cutOff   = "holds\nbackends lost\nwell MASTER\n", "backends none\nwell BACKUP\n"
		stopped        = "backends reaches\nwrong keepalived does not run\n"
		silent         = ""
	)
	for _, c := range []struct {
		nodes          []string
		backends, want string
	}{
		{[]string{master, backup}, "", "<nil>"},
		{[]string{master, stopped, backup}, "", "<nil>"},
		{[]string{lost, cutOff}, "none", "<nil>"},
		{[]string{silent, silent}, "", "<nil>"},
		{[]string{master, stopped}, "", "the service cannot fail over: on lb2, keepalived does not run"},
		{[]string{master, silent, cutOff}, "", "the service cannot fail over: lb2 could not be checked; lb3 reaches no backend"},
		{[]string{lost, cutOff}, "", "the service is down: lb1 reaches no backend"},
		{[]string{"holds\nno proxy\n" + backup, backup}, "", "the service is down: haproxy is stopped or frozen on lb1"},
		{[]string{stopped, stopped}, "", "the service is down: no node holds 192.168.1.100"},
		{[]string{silent, backup}, "", "the service may be down: lb1 could not be checked, and no other node holds 192.168.1.100"},
		{[]string{master, master}, "", "the service is unreliable: lb1 and lb2 hold 192.168.1.100"},
	} {
		recipe := verify.Recipe{Recipe: vrrp.Recipe{Verify: vrrp.Verify{Backends: c.backends}}}
		first := recipestest.Build(t, recipestest.Inventory(t, pair), recipe).Stages[0].Hosts[0].Work[0].Task
		var answers []recipes.Answer
		for i, printed := range c.nodes {
			answers = append(answers, recipes.Answer{Host: fmt.Sprint("lb", i+1), Printed: printed})
			if printed == silent {
				answers[i].Err = errors.New("no route")
			}
		}
		made, err := first.(recipes.Deferred).Make(answers)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := made.Task.Plan(""); fmt.Sprint(err) != c.want {
			t.Errorf("%q: %v, want %s", c.nodes, err, c.want)
		}
	}
}
