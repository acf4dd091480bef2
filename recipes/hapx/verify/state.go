package verify

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/crmmon"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// state is the cluster as one node sees it.
type state struct{ crmmon.Status }

// look prints the cluster state, without timestamps so that the output is stable.
// Status 102 (CRM_EX_DISCONNECT) means that no cluster runs here, which the output
// also shows. Status 124 is that of timeout(1).
const look sh.Script = `said=$(timeout 20 crm_mon -1 --output-as=xml)
case $? in 0|102) ;; 124) exit 0 ;; *) printf '%s\n' "$said"; exit 1 ;; esac
printf '%s\n' "$said" | sed -e '/<pacemakerd /d' -e '/<last_update /d'`

// parse reads the output of look. If pacemaker does not respond, it returns false
// and a fault.
func parse(text string) (s state, answers bool, faults health.Faults) {
	if strings.TrimSpace(text) == "" {
		faults.Add(silent("pacemaker", ""), revive)
		return s, false, faults
	}
	status, err := crmmon.Parse(text)
	if err != nil {
		faults.Add(fmt.Sprintf("cannot parse the output of crm_mon: %v", err), "")
		return s, false, faults
	}
	s = state{status}
	// crm_mon 2.1.5 reports success if only pacemakerd answers.
	if s.Exit.Code != 0 || len(s.Nodes) == 0 && len(s.Exit.Errors) > 0 {
		why := s.Exit.Errors
		if s.Exit.Code != 0 {
			why = append([]string{s.Exit.Message}, why...)
		}
		faults.Add(silent("pacemaker", strings.Join(why, ": ")), revive)
		return s, false, faults
	}
	return s, true, nil
}

// revive is the remedy for a daemon that is stopped or hangs.
const revive = apply + "; journalctl -u corosync -u pacemaker -u hrun-guard on that node shows the cause"

// silent words a failed query. A tool that says nothing has been ended by timeout(1).
func silent(daemon, said string) string {
	return daemon + " does not answer: " + cmp.Or(oneLine(said), "the query timed out")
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
