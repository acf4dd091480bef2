package ansiblecfg

import (
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

func callbacksEnabled() option {
	return option{sections: "defaults:callback_whitelist defaults", key: "callbacks_enabled", variables: "CALLBACK_WHITELIST CALLBACKS_ENABLED"}
}

func stdoutCallback() option {
	return option{sections: "defaults", key: "stdout_callback", variables: "STDOUT_CALLBACK"}
}

// source is where a setting is written, and under which name.
type source struct {
	place value.Place
	key   string
}

// readCallbacks finds out whether a callback asks for the slowest tasks, and where callbacks are named.
func (r Reader) readCallbacks(p *Playbook, written map[configKey]value.Node) {
	n, key, _ := callbacksEnabled().find(written, r.Getenv)
	p.Profile = slices.ContainsFunc(configList(n.Text), IsProfiler)
	p.Plugins.callbacksSource = source{n.Place, key}
	n, key, _ = stdoutCallback().find(written, r.Getenv)
	p.Plugins.stdoutSource = source{n.Place, key}
}

// IsProfiler reports whether hrun's list of the slowest tasks stands in for a callback.
func IsProfiler(name string) bool {
	name = strings.TrimPrefix(name, "ansible.posix.")
	return name == "profile_tasks" || name == "profile_roles"
}

// IsNativeOutput reports whether hrun has its own version of a stdout callback.
func IsNativeOutput(name string) bool {
	for _, collection := range []string{"ansible.builtin.", "ansible.legacy.", "ansible.posix.", "community.general."} {
		name = strings.TrimPrefix(name, collection)
	}
	return slices.Contains([]string{"default", "json", "yaml"}, name)
}

// CallbackTimeout returns the time limit for one call of a callback plugin. 0 means none.
func (p *Plugins) CallbackTimeout() time.Duration {
	if p.callbackTimeout == nil {
		return 20 * time.Second
	}
	return *p.callbackTimeout
}

// CallbacksIgnored returns the warning that some of the enabled callbacks do not run.
func (p *Plugins) CallbacksIgnored(names []string, why string) string {
	at := p.callbacksSource
	return warning.IgnoredSetting.Label(at.place.Errorf("%s has no effect for %s: %s", at.key, strings.Join(names, ", "), why).Error())
}

// StdoutIgnored returns the warning that the stdout callback does not run.
func (p *Plugins) StdoutIgnored(why string) string {
	at := p.stdoutSource
	return warning.IgnoredSetting.Label(at.place.Errorf("%s has no effect: %s", at.key, why).Error())
}
