package parameter_test

import (
	"reflect"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
)

func TestDescriptionsUseInventoryTerms(t *testing.T) {
	cluster := reflect.TypeFor[struct {
		Clock, VIP, AuthKey string
		Corosync            struct{ TwoNode bool }
	}]()
	p := parameter.Parameter{Default: "30s", Struct: cluster, Field: cluster.Field(0)}
	for comment, want := range map[string]string{
		"Clock is the allowed skew; default 20s":     "the allowed skew",
		"skew; default 30s, negative for any":        "skew; default 30s, negative for any",
		"needs AuthKey and [Corosync.TwoNode]":       "needs `auth_key` and `corosync.two_node`",
		"see preflight.Clock. Clock skew breaks TLS": "see preflight.Clock. Clock skew breaks TLS",
		"how Corosync moves the VIP":                 "how Corosync moves the VIP",
		"a glob such as *. Nil means all":            `a glob such as *. Omitting it means all`,
	} {
		if got := p.Describe(comment); got != want {
			t.Errorf("%q: got %q, want %q", comment, got, want)
		}
	}
}
