package firewalls

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/ufw"
)

func TestQuietRuleOnlyLacksTheWarning(t *testing.T) {
	const got = "answered\n=limit tcp 22 0.0.0.0/0 any 0.0.0.0/0 in\n"
	rule := ufw.Rule{Port: "22", Protocol: "tcp", Absent: true}
	own, _ := rule.Plan(got)
	quiet, err := quietRule{rule}.Plan(got)
	if own.Warning == "" || quiet.Warning != "" || err != nil {
		t.Errorf("the rule warns %q, and the module %q, with the error %v", own.Warning, quiet.Warning, err)
	}
	_, complete := effect.Of(quietRule{rule}, got)
	if !complete {
		t.Error("the effects are not declared")
	}
}
