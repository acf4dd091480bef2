package inventory

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// discovery holds the settings that decide which files are inventories, and what their
// groups are called.
type discovery struct {
	extensions []string // to ignore; nil means Ansible's
	patterns   []*regexp.Regexp
	plugins    node // enable_plugins
	validNames bool // force_valid_group_names
}

// ignores reports whether Ansible skips an entry of an inventory directory.
func (c discovery) ignores(name string) bool {
	extensions := c.extensions
	if extensions == nil {
		extensions = []string{".pyc", ".pyo", ".swp", ".bak", "~", ".rpm", ".md", ".txt", ".rst", ".orig", ".cfg", ".retry"}
	}
	return name[0] == '.' || slices.Contains([]string{"group_vars", "host_vars", "vars_plugins"}, name) ||
		slices.ContainsFunc(extensions, func(end string) bool { return strings.HasSuffix(name, end) }) ||
		slices.ContainsFunc(c.patterns, func(re *regexp.Regexp) bool { return re.MatchString(name) })
}

func configExtensions(n node) ([]string, error) {
	if jinja.IsTemplate(n.text) { // "ansible-config init" prints the default like this
		return nil, nil
	}
	_, err := configText(n)
	return configList(n.text), err
}

func configPatterns(n node) (all []*regexp.Regexp, err error) {
	for _, pattern := range configList(n.text) {
		re, err := regexp.Compile(pattern)
		if err != nil {
			return nil, fmt.Errorf("%q is not a valid regular expression, or uses lookaround or backreferences, which are not supported", pattern)
		}
		all = append(all, re)
	}
	_, err = configText(n)
	return all, err
}

func configValidNames(n node) (bool, error) { return n.text == "always" || n.text == "silently", nil }

var invalidInName = regexp.MustCompile(`^\p{Nd}|[^\pL\pN_]`)

// groupName returns the name that Ansible gives a group.
func (d *draft) groupName(written string) string {
	if !d.secrets.from.Config.validNames {
		return written
	}
	return invalidInName.ReplaceAllString(written, "_")
}

// usePlugin warns if Ansible would not read an inventory, because its format is disabled.
func (d *draft) usePlugin(plugin, source string) {
	enabled := d.secrets.from.Config.plugins
	if enabled.text != "" && !slices.ContainsFunc(configList(enabled.text), func(name string) bool { return strings.TrimPrefix(builtin(name), "advanced_") == plugin }) {
		d.warn(enabled.place, "enable_plugins has no effect: hrun reads %s, although %s is not listed", source, plugin)
	}
}

// builtin returns the short name of one of Ansible's own plugins.
func builtin(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, "ansible.builtin."), "ansible.legacy.")
}
