package vrrp_test

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// cluster is a recipe with the nodes lb1 to lbN.
type cluster struct {
	vrrp.Recipe
	n int
}

func (c cluster) build(t *testing.T) (*recipes.Play, []keepalived.Named) {
	text := "vrrp:\n  hosts:\n"
	for i := 1; i <= c.n; i++ {
		text += fmt.Sprintf("    lb%d: {hrun_address: 192.168.1.1%[1]d/24}\n", i)
	}
	if c.Auth.IsZero() && !c.VIP.Addr().Is6() {
		c.Auth = sh.NewSecret("first")
	}
	inv := recipestest.Inventory(t, text)
	nodes, _, _ := c.Nodes(inv)
	routers, err := c.Routers(nodes)
	if err != nil {
		t.Fatal(err)
	}
	return recipestest.Build(t, inv, c.Recipe), routers
}

// printed is what a node of the cluster says about itself, in a state such as "stopped".
func (c cluster) printed(t *testing.T, host, state string) (text string) {
	_, routers := c.build(t)
	i := slices.IndexFunc(routers, func(n keepalived.Named) bool { return n.Host == host })
	if i < 0 || strings.Contains(state, "blank") {
		return ""
	}
	config, _ := routers[i].Text(host)
	text = "configured\n> " + strings.ReplaceAll(config, "\n", "\n> ") + "\n"
	if !strings.Contains(state, "stopped") {
		text += "runs\n"
	}
	if strings.Contains(state, "pending") {
		text += "pending\n"
	}
	for _, n := range routers {
		if !strings.Contains(state, "unrecorded") {
			text += "member " + n.Host + "\n"
		}
	}
	return text
}

func TestAgreement(t *testing.T) {
	two, three := cluster{n: 2}, cluster{n: 3}
	password := cluster{vrrp.Recipe{Auth: sh.NewSecret("second")}, 2}
	unicast, unicast3 := cluster{vrrp.Recipe{Unicast: true}, 2}, cluster{vrrp.Recipe{Unicast: true}, 3}
	six := cluster{vrrp.Recipe{VIP: netip.MustParsePrefix("fd00::5/64"), VIPNetworks: []netip.Prefix{netip.MustParsePrefix("fd00::/64")}}, 2}
	removal := cluster{vrrp.Recipe{Unicast: true, Removed: []string{"lb3"}}, 3}
	for name, c := range map[string]struct {
		was, want cluster
		states    [3]string // "new" has the wanted configuration
		says      string
	}{
		"password":             {two, password, [3]string{}, ""},
		"limit":                {two, password, [3]string{"", "excluded"}, "the password cannot change while the limit leaves out lb2"},
		"unreachable":          {two, password, [3]string{"", "off"}, "the password cannot change while lb2 is unreachable"},
		"stopped":              {two, password, [3]string{"", "stopped"}, "keepalived is stopped on lb2"},
		"all stopped":          {two, password, [3]string{"stopped", "stopped"}, ""},
		"interrupted":          {two, password, [3]string{"", "new stopped pending"}, ""},
		"interrupted, limit":   {two, password, [3]string{"new pending", "new pending excluded"}, "yet to reload keepalived on lb2"},
		"interrupted, one off": {two, password, [3]string{"new pending", "off excluded"}, "lb2, which the limit leaves out, is unreachable"},
		"router id":            {two, cluster{vrrp.Recipe{Router: keepalived.Router{RouterID: 9}}, 2}, [3]string{"", "off"}, "the router id cannot change"},
		"version":              {two, six, [3]string{"", "excluded"}, "the main VIP cannot change"},
		"unicast":              {two, unicast, [3]string{"", "excluded"}, "the unicast setting cannot change"},
		"repair":               {two, two, [3]string{"stopped", "off excluded"}, ""},
		"reinstalled":          {two, two, [3]string{"blank", "excluded"}, ""},
		"first run":            {two, two, [3]string{"blank", "blank excluded"}, ""},
		"upgrade":              {two, two, [3]string{"unrecorded", "unrecorded excluded"}, ""},
		"growth":               {unicast, unicast3, [3]string{}, ""},
		"growth, limit":        {two, three, [3]string{"excluded", "excluded"}, "the members cannot change"},
		"growth, no record":    {two, three, [3]string{"unrecorded", "unrecorded off"}, "the members cannot change"},
		"removal":              {unicast3, removal, [3]string{}, ""},
		"removal of the dead":  {unicast3, removal, [3]string{"", "", "off"}, ""},
		"removal, limit":       {unicast3, removal, [3]string{"", "", "excluded"}, "leaves out lb3"},
		"removed and deleted":  {unicast3, cluster{removal.Recipe, 2}, [3]string{}, ""},
		"deleted":              {three, two, [3]string{}, "warning: lb3 is no longer in the group"},
		"deleted, password":    {three, password, [3]string{}, "would take the VIPs too"},
		"deleted with unicast": {unicast3, unicast, [3]string{"unrecorded", "unrecorded"}, "192.168.1.13 is no longer in the group vrrp, but may still run keepalived, and would"},
	} {
		p, _ := c.want.build(t)
		work := p.Stages[0].Hosts[0].Work
		check := work[slices.IndexFunc(work, func(w recipes.Work) bool { return w.Task.String() == "all nodes can take part in the change" })].Task.(recipes.Deferred)
		var answers []recipes.Answer
		for i, h := range check.From {
			state, from := c.states[i], c.was
			if strings.Contains(state, "new") {
				from = c.want
			}
			a := recipes.Answer{Host: h.Name, Printed: from.printed(t, h.Name, state), Excluded: strings.Contains(state, "excluded")}
			if strings.Contains(state, "off") {
				a.Printed, a.Err = "", errors.New("unreachable")
			}
			answers = append(answers, a)
		}
		made, _ := check.Make(answers)
		change, err := made.Task.Plan("")
		says := ""
		if err != nil {
			says = err.Error()
		} else if change.Warning != "" {
			says = "warning: " + change.Warning
		}
		if (says == "") != (c.says == "") || !strings.Contains(says, c.says) {
			t.Errorf("%s: %q, want %q", name, says, c.says)
		}
		if _, err := check.Unless.Plan(answers[0].Printed); err == nil && c.says != "" {
			t.Errorf("%s: the other nodes would not be asked", name)
		}
	}
}
