package ansiblecfg

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/warning"
)

func callbacksEnabled() option {
	return option{sections: "defaults:callback_whitelist defaults", key: "callbacks_enabled", variables: "CALLBACK_WHITELIST CALLBACKS_ENABLED"}
}

// readCallbacks finds out whether a callback asks for the slowest tasks, and names all others.
func (r Reader) readCallbacks(p *Playbook, written map[configKey]value.Node) {
	n, key, _ := callbacksEnabled().find(written, r.Getenv)
	var others []string
	for _, name := range configList(n.Text) {
		switch strings.TrimPrefix(name, "ansible.posix.") {
		case "profile_tasks", "profile_roles":
			p.Profile = true
		case "":
		default:
			others = append(others, name)
		}
	}
	if others != nil {
		r.warn(warning.IgnoredSetting, n.Place, "%s has no effect for %s: hrun runs no callback plugins", key, strings.Join(others, ", "))
	}
}
