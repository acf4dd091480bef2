package aptget

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// policyFunctions deal with a temporary policy-rc.d, which the mark identifies. "replaced"
// tests for one, or for the original that has made way for it.
const policyFunctions sh.Script = `policy=/usr/sbin/policy-rc.d mark='# temporary policy of hrun'
there() { [ -e "$1" ] || [ -L "$1" ]; }
replaced() { if there $policy; then grep -qsxF "$mark" $policy; else there $policy.hrun; fi; }
restore() {
	if ! replaced; then :; elif there $policy.hrun; then mv $policy.hrun $policy; else rm $policy; fi
}
`

// WithPolicy runs a script while policy-rc.d exits with a status. Without one, it only puts
// back the policy that a crash has left replaced.
func WithPolicy(status string, script sh.Script) sh.Script {
	if status == "" {
		return policyFunctions + "restore || exit\n" + script
	}
	return policyFunctions + `restore || exit
trap restore 0
trap 'exit 143' HUP TERM
printf '#!/bin/sh\n%s\nexit ` + sh.Script(status) + `\n' "$mark" >$policy~ && chmod 755 $policy~ || exit
if there $policy; then mv $policy $policy.hrun; else rm -f $policy.hrun; fi && mv $policy~ $policy || exit
` + sh.Subshell(script)
}

// OwnPolicy is the task that puts back the host's policy-rc.d after a crash, when there may be
// no package left to install.
type OwnPolicy = ownPolicy

type ownPolicy struct{}

func (ownPolicy) String() string { return "policy-rc.d" }

func (ownPolicy) Probe() sh.Script { return policyFunctions + "! replaced || echo replaced" }

func (ownPolicy) Sample() (before, after string) { return "", "" }

func (ownPolicy) Plan(got string) (c tasks.Change, err error) {
	if got != "" {
		c.Differ("policy-rc.d", "left by an interrupted run", "the host's own", policyFunctions+"restore")
	}
	return c, nil
}
