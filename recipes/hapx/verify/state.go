package verify

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/crmmon"
	"github.com/hrun-dev/hrun/recipes/internal/health"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// state is the cluster as one node sees it.
type state struct{ crmmon.Status }

// look prints the cluster state, without timestamps so that the output is stable.
// Status 102 (CRM_EX_DISCONNECT) means that no cluster runs here, which the output
// also shows.
const look sh.Script = `said=$(timeout 20 crm_mon -1 --output-as=xml)
case $? in 0|102) ;; *) printf '%s\n' "$said"; exit 1 ;; esac
printf '%s\n' "$said" | sed -e '/<pacemakerd /d' -e '/<last_update /d'`

// parse reads the output of look. If pacemaker does not respond, it returns false
// and a fault.
func parse(text string) (s state, answers bool, faults health.Faults) {
	status, err := crmmon.Parse(text)
	if err != nil {
		faults.Add(fmt.Sprintf("cannot parse the output of crm_mon: %v", err), "")
		return s, false, faults
	}
	s = state{status}
	if s.Exit.Code != 0 {
		faults.Add("pacemaker does not answer: "+oneLine(strings.Join(append([]string{s.Exit.Message}, s.Exit.Errors...), ": ")),
			"on that node, check systemctl status pacemaker and journalctl -u pacemaker")
		return s, false, faults
	}
	return s, true, nil
}

// ofState adapts a judge to the output of look. Another check reports an
// unresponsive pacemaker.
func ofState(judge func(state) (string, health.Faults)) func(string) (string, health.Faults, bool) {
	return func(text string) (found string, faults health.Faults, sees bool) {
		s, answers, _ := parse(text)
		if answers {
			found, faults = judge(s)
		}
		return found, faults, answers
	}
}
