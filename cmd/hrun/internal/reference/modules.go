package reference

import (
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	ansible "github.com/hrun-dev/hrun/internal/ansible/module"
)

// argumentGroups returns the arguments that several modules share, by title.
func argumentGroups() map[string]string {
	return map[string]string{
		"File attributes":  "mode owner group attributes seuser serole setype selevel unsafe_writes",
		"HTTP options":     "url_username url_password force_basic_auth use_gssapi use_netrc headers unredirected_headers http_agent use_proxy decompress validate_certs client_cert client_key ciphers",
		"MySQL login":      "login_host login_port login_unix_socket login_user login_password config_file check_implicit_admin",
		"PostgreSQL login": "login_host login_port login_unix_socket login_user login_password ssl_mode ca_cert ssl_cert ssl_key connect_params session_role trust_input",
	}
}

// grouped replaces each group that the arguments have in full with its title.
func grouped(arguments []string) []string {
	groups := argumentGroups()
	for _, title := range slices.Sorted(maps.Keys(groups)) {
		members := strings.Fields(groups[title])
		rest := slices.DeleteFunc(slices.Clone(arguments), func(a string) bool { return slices.Contains(members, strings.Trim(a, "`")) })
		if len(arguments)-len(rest) == len(members) {
			arguments = append(rest, "["+title+"](#shared-arguments)")
		}
	}
	return arguments
}

// modules returns a table of the modules of playbooks, one of the arguments that they share, and
// a list of their lookups.
func modules() string {
	all := interp.Modules()
	slices.SortFunc(all, func(a, b ansible.Module) int { return strings.Compare(a.Names[0], b.Names[0]) })
	table := header("Module", "Arguments")
	for _, m := range all {
		var arguments []string
		for _, param := range m.Params {
			switch param.Name {
			case ansible.FreeForm:
				arguments = append(arguments, "free-form text")
			case ansible.Any:
				arguments = append(arguments, "any variable")
			default:
				if !strings.HasPrefix(param.Name, "_") { // Ansible's internal arguments
					arguments = append(arguments, code(param.Name))
				}
			}
		}
		table += row(codes(m.Names), strings.Join(grouped(arguments), ", "))
	}
	table += "\n## Shared arguments\n\n" + header("Group", "Arguments")
	groups := argumentGroups()
	for _, title := range slices.Sorted(maps.Keys(groups)) {
		table += row(title, codes(strings.Fields(groups[title])))
	}
	return table + "\n## Lookups\n\n" + codes(lookup.Names()) + "\n"
}

func codes(names []string) string { return code(strings.Join(names, "`, `")) }
