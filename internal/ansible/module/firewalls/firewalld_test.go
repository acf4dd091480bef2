package firewalls

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
)

func TestFirewalldKeepsAnsiblesRules(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{
		"firewall-cmd":         "exit 252",
		"firewall-offline-cmd": `case $* in *--info-zone*) printf 'backend\n  target: default\n' ;; *) echo no; exit 1 ;; esac`,
	})
	h.Check = true
	h.Expect("firewalld", scratchtest.Args{"zone": "backend", "state": "absent", "permanent": true}, module.Result{"changed": true})
	h.Expect("firewalld", scratchtest.Args{"zone": "backend", "state": "disabled", "permanent": true}, module.Result{"changed": false})
	stopped := scratchtest.Args{"service": "http", "state": "enabled", "permanent": true, "immediate": true}
	h.Expect("firewalld", stopped, module.Result{"failed": true})
	stopped["offline"] = true
	h.Expect("firewalld", stopped, module.Result{"changed": true})
}
