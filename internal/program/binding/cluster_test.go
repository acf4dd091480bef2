package binding_test

import (
	"context"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/inventory"
)

type cluster struct{ Port, Nodes int }

func (cluster) Variable() string { return "lb" }

func (c cluster) WithDefaults() cluster {
	if c.Port == 0 {
		c.Port = 80
	}
	return c
}

func withVariables(t *testing.T, variables string) *inventory.Inventory {
	t.Helper()
	inv, err := inventory.Parse("hosts.yaml", []byte("all: {hosts: {a: {}}, vars: {"+variables+"}}"))
	if err != nil {
		t.Fatal(err)
	}
	return inv
}

func newBuild(t *testing.T) context.Context { return program.StartBuild(t.Context()) }

func warningsOf(ctx context.Context, inv *inventory.Inventory, c cluster) (all []string) {
	binding.WarnOfUnbound(ctx, inv, "balancer", c, func(w string) { all = append(all, w) })
	return all
}

func TestClusterWarnsOnlyOfParametersThatItLacks(t *testing.T) {
	for _, c := range []struct {
		variables string
		given     cluster
		warns     bool
	}{
		{"other: {port: 8080}", cluster{}, false},
		{"lb: {port: 8080}", cluster{}, true},
		{"lb: {port: 8080}", cluster{Port: 80}, true},
		{"lb: {port: 8080}", cluster{Port: 8080}, false},
		{"lb: {port: 8080}", cluster{Port: 443}, false},
		{"lb: {port: 8080, nodes: 3}", cluster{Port: 8080}, true},
	} {
		warnings := warningsOf(newBuild(t), withVariables(t, c.variables), c.given)
		if strings.Contains(strings.Join(warnings, ""), "balancer") != c.warns {
			t.Errorf("%+v: warnings %q", c, warnings)
		}
	}
}

func TestBindingCountsOnlyInItsBuild(t *testing.T) {
	inv, ctx := withVariables(t, "lb: {port: 8080}"), newBuild(t)
	bound, err := binding.Bind(binding.ForBuild(ctx, inv, "lb", cluster{}), "lb", cluster{}, func(w string) { t.Error(w) })
	if err != nil || bound.Port != 8080 {
		t.Fatalf("bound %+v: %v", bound, err)
	}
	if warnings := warningsOf(ctx, inv, cluster{}); len(warnings) != 0 {
		t.Errorf("in the same build: %q", warnings)
	}
	if warnings := warningsOf(newBuild(t), inv, cluster{}); len(warnings) != 1 {
		t.Errorf("in the next build: %q", warnings)
	}
}

func TestDecodingCountsInEveryBuildButPeekingInNone(t *testing.T) {
	inv := withVariables(t, "lb: {port: 8080}")
	var got cluster
	err := binding.Peek(inv, "lb", &got)
	if warnings := warningsOf(newBuild(t), inv, cluster{}); err != nil || got.Port != 8080 || len(warnings) != 1 {
		t.Errorf("after Peek: %+v, %q: %v", got, warnings, err)
	}
	err = inv.Parameters("lb", &got)
	if warnings := warningsOf(newBuild(t), inv, cluster{}); err != nil || len(warnings) != 0 {
		t.Errorf("after Parameters: %q: %v", warnings, err)
	}
}
