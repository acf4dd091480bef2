package firewalls

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/taskstest"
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

func TestReloadAndResetFinishDespiteASignal(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"ufw": "kill -TERM $$; echo loaded"})
	for _, w := range []work{ufwReload(), ufwReset()} {
		_, r := h.Apply(w)
		if r.Stdout != "loaded\n" {
			t.Errorf("%s has not finished: %+v", w, r)
		}
	}
}
