package ansiblecfg

import (
	"cmp"
	"slices"
	"strings"
)

// Handled returns all that hrun honors, refuses or warns of, as SECTION.KEY and as variables.
func Handled() (names []string) {
	all := slices.Concat(new(Config).options(), new(Playbook).options(), new(Output).options(), new(Plugins).options(), new(VarsPlugins).options())
	for _, u := range slices.Concat(ignoredSettings(), ignoredByPlaybooks(), ignoredInOutput()) {
		all = append(all, option{sections: u.sections, key: u.key, variables: u.variables})
	}
	for _, o := range all {
		for section := range strings.FieldsSeq(o.sections) {
			section, key, _ := strings.Cut(section, ":")
			names = append(names, section+"."+cmp.Or(key, o.key))
		}
		for variable := range strings.FieldsSeq(o.variables) {
			names = append(names, "ANSIBLE_"+variable)
		}
	}
	return names
}
