package runner_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// minted makes tokens on the first host, and gives the last token to all.
type minted struct {
	Kinds string // separated by commas
	Stage string
}

func (r minted) Build(p *recipes.Play) error {
	hosts := p.Inventory.Hosts()
	var last recipes.Step
	p.Stage("mint"+r.Stage, hosts[:1], asRole(func(h *recipes.Host) {
		mint := func(kind string) recipes.Step {
			return h.Task(command.Run{Name: "mint " + kind, Script: sh.Cmd("printf", "token-"+kind)})
		}
		if r.Kinds == "" {
			last = mint("unrelated")
			return
		}
		for _, kind := range strings.Split(r.Kinds, ",") {
			last = mint(kind)
		}
	}))
	result, known := p.Result(last)
	if !known {
		return nil
	}
	p.Stage("use", hosts, asRole(func(h *recipes.Host) { h.Do(cell{Path: h.Connection.State + "/out", Want: "got:" + result.Stdout}) }))
	return nil
}

func TestResultOfATaskThatIsNamedAfterAParameterOfItsHost(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ first, second, want, warning string }{
		{"{'kinds':'x'}", "{'kinds':'y'}", "got:token-x", ""},
		{"{'kinds':'x','stage':'1'}", "{'kinds':'y','stage':'2'}", "got:token-x", ""},
		{"{'kinds':'same,x'}", "{'kinds':'same,y'}", "got:token-x", ""},
		{"{'kinds':'w,x'}", "{'kinds':'y,z'}", "got:", "since a has other parameters"},
		{"{'kinds':'x'}", "{'kinds':''}", "got:", "since a has other parameters"},
	} {
		inv := clientHosts(t, `a minted="`+c.first+`"`, `b minted="`+c.second+`"`)
		r, err := recipes.PerHost(inv, "minted", "", func(own *inventory.Inventory) (recipes.Recipe, error) {
			var r minted
			err := own.Parameters("minted", &r)
			return r, err
		})
		if err != nil {
			t.Fatal(err)
		}
		result, err := runner.New(inv, runner.Options{}).Apply(t.Context(), r)
		got, _ := os.ReadFile(inv.Hosts()[1].Connection.State + "/out")
		warnings := fmt.Sprint(result.Warnings)
		if err != nil || clientOut(inv) != "got:token-x\n" || string(got) != c.want+"\n" {
			t.Errorf("%s: %v; a has %q, and b %q", c.second, err, clientOut(inv), got)
		}
		if !strings.Contains(warnings, c.warning) || c.warning == "" && len(result.Warnings) > 0 {
			t.Errorf("%s: warnings: %s", c.second, warnings)
		}
	}
}
