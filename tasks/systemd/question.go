package systemd

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/script/unitfiles"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Question implements [tasks.Questioner]: one systemctl shows all units, and
// another says which are enabled.
func (u Unit) Question() tasks.Question {
	if u.Validate() != nil || strings.Trim(u.Name, "0123456789") == "" { // systemctl takes a number for a job
		return tasks.Question{}
	}
	shown := sh.Script("unit")
	if u.stays() {
		shown = "triggered"
	}
	return tasks.Question{
		Probe: u.Probe(), Query: queryUnits(), Subject: full(u.Name),
		Answer: `eval "s=\$` + shown + `$1"` + "\n" + `[ -n "$s" ] || return` + "\n" + u.describe(unitfiles.Answer),
	}
}

// queryUnits sets triggeredN to the properties of unit N, and unitN to the same
// without TriggeredBy. systemctl prints a paragraph for each argument; both are
// empty unless that lists the subject among the unit's names.
func queryUnits() sh.Script {
	return `shown=$(` + show(true) + `-- "$@") || return
` + unitfiles.Query + `
nl='
'
n=0
while IFS= read -r line; do
	n=$((n + 1)) names= with= without=
	while [ -n "$line" ]; do
		with=$with$nl$line
		case $line in TriggeredBy=*) ;; *) without=$without$nl$line ;; esac
		case $line in Names=*) names=${line#*=} ;; esac
		IFS= read -r line
	done
	eval "name=\${$n}"
	case " $names " in *" $name "*) ;; *) with= without= ;; esac
	eval "triggered$n=\${with#?} unit$n=\${without#?}"
done <<SHOWN
$shown
SHOWN
[ $n = $# ]`
}
