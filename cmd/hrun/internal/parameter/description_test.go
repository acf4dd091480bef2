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
	p := parameter.Parameter{Struct: cluster, Field: cluster.Field(0)}
	for comment, want := range map[string]parameter.Description{
		"Clock is the allowed skew; default 20s":     {Text: "the allowed skew", Default: "20s"},
		`Clock limits the skew. Default "1.5s".`:     {Text: "limits the skew", Default: "1.5s"},
		"skew; default: same as AuthKey. Be exact.":  {Text: "skew. Be exact.", DefaultText: "same as auth_key"},
		"skew; default: none":                        {Text: "skew"},
		"skew; default 30s, negative for any":        {Text: "skew; default 30s, negative for any"},
		"needs AuthKey and [Corosync.TwoNode]":       {Text: "needs `auth_key` and `corosync.two_node`"},
		"see preflight.Clock. Clock skew breaks TLS": {Text: "see preflight.Clock. Clock skew breaks TLS"},
		"how Corosync moves the VIP":                 {Text: "how Corosync moves the VIP"},
		"a glob such as *. Nil means all":            {Text: `a glob such as *. Omitting it means all`},
	} {
		if got := p.Describe(comment); got != want {
			t.Errorf("%q: got %q, want %q", comment, got, want)
		}
	}
}
