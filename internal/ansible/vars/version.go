package vars

import (
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Release returns the release of ansible-core that hrun claims to be, such as "2.20.0". Unless it
// is set, that is the one whose values templates have.
func Release(settings ansiblecfg.Playbook) string {
	switch {
	case settings.AnsibleVersion != "":
		return settings.AnsibleVersion
	case settings.LegacyValues:
		return "2.18.0"
	}
	return "2.20.0"
}

func (r *Run) release() string {
	settings := r.config.Playbook
	settings.LegacyValues = r.options.Legacy
	return Release(settings)
}

// version returns the variable ansible_version.
func version(release string) *jinja.Dict {
	all := jinja.DictOf("string", release, "full", release)
	parts := strings.Split(release, ".")
	for i, name := range []string{"major", "minor", "revision"} {
		n, _ := strconv.ParseInt(parts[i], 10, 64) // the setting has been checked
		all.Set(name, n)
	}
	return all
}

// ExplainVersion tells how to claim another release, if the view has read ansible_version. It is
// for a task that fails on purpose.
func (v *View) ExplainVersion(at value.Place) {
	if v.memo.outcomes["ansible_version"] != nil {
		v.warn(warning.AnsibleVersion, at, "this check reads ansible_version, which is %s; to claim another release, set HRUN_ANSIBLE_VERSION",
			v.run.release())
	}
}
