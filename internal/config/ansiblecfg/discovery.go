package ansiblecfg

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// Ignores reports whether Ansible skips an entry of an inventory directory.
func (c Defaults) Ignores(name string) bool {
	extensions := c.extensions
	if extensions == nil {
		extensions = []string{".pyc", ".pyo", ".swp", ".bak", "~", ".rpm", ".md", ".txt", ".rst", ".orig", ".cfg", ".retry"}
	}
	return name[0] == '.' || slices.Contains([]string{"group_vars", "host_vars", "vars_plugins"}, name) ||
		slices.ContainsFunc(extensions, func(end string) bool { return strings.HasSuffix(name, end) }) ||
		slices.ContainsFunc(c.patterns, func(re *regexp.Regexp) bool { return re.MatchString(name) })
}

func configExtensions(n value.Node) ([]string, error) {
	if jinja.IsTemplate(n.Text) { // "ansible-config init" prints the default like this
		return nil, nil
	}
	_, err := configText(n)
	return configList(n.Text), err
}

func configPatterns(n value.Node) (all []*regexp.Regexp, err error) {
	for _, pattern := range configList(n.Text) {
		re, err := regexp.Compile(pattern)
		if err != nil {
			return nil, fmt.Errorf("%q is not a valid regular expression, or uses lookaround or backreferences, which are not supported", pattern)
		}
		all = append(all, re)
	}
	_, err = configText(n)
	return all, err
}

func configValidNames(n value.Node) (bool, error) {
	return n.Text == "always" || n.Text == "silently", nil
}

var invalidInName = lazyregexp.New(`^\p{Nd}|[^\pL\pN_]`)

// GroupName returns the name that Ansible gives a group.
func (c Defaults) GroupName(written string) string {
	if !c.validNames {
		return written
	}
	return invalidInName().ReplaceAllString(written, "_")
}

// Disables reports whether enable_plugins leaves out an inventory plugin, and where it is set.
func (c Defaults) Disables(plugin string) (value.Place, bool) {
	listed := func(name string) bool { return strings.TrimPrefix(builtin(name), "advanced_") == plugin }
	return c.plugins.Place, c.plugins.Text != "" && !slices.ContainsFunc(configList(c.plugins.Text), listed)
}

// builtin returns the short name of one of Ansible's own plugins.
func builtin(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, "ansible.builtin."), "ansible.legacy.")
}
