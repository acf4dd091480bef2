package vars

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/lacking"
)

// This file shows the reads of templates to the [lacking.Guard] of the run.

// guard returns nil unless a task's template is being evaluated for a host.
func (v *View) guard() *lacking.Guard {
	if v.at == nil || v.host.Name == "" || v.login {
		return nil
	}
	return lacking.Of(v.run.options.Context)
}

// refuseUndefined judges the read of a variable that has no value.
func (v *View) refuseUndefined(name string) error {
	guard := v.guard()
	switch {
	case guard == nil || v.run.isSetting(name) || ofPlaybooks().MatchString(name):
		return nil
	case v.state.unknown != "" || v.state.lacking != "": // a waiting task may define it
		return nil
	case !strings.HasPrefix(name, factPrefix):
		return guard.Undefined(name)
	case v.state.Gathered() || v.run.config.Playbook.NoInjectedFacts:
		return nil
	}
	return guard.Fact(name)
}

// refuseMissingFact judges the read of a key that ansible_facts lacks, or with "", of all its keys.
func (v *View) refuseMissingFact(s State, key string) error {
	ofOtherModule := key == "packages" || key == "services"
	if s.Gathered() && !ofOtherModule {
		return nil
	}
	return v.guard().Fact(strings.TrimSuffix("ansible_facts."+key, "."))
}

// refuseNull judges a template whose value is null.
func (v *View) refuseNull() error { return lacking.Of(v.run.options.Context).Null() }
