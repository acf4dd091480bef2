package doccmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/ansible/module/facts"
	"github.com/hrun-dev/hrun/internal/ansible/moduledoc"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// topic is a page that is not about one task type or module.
type topic struct {
	name, summary string
	page          func(index) string
}

func topics() []topic {
	all := []topic{
		{"templates", "Templates in Go recipes and in playbooks", templatesPage},
		{"facts", "What recipes and playbooks can learn about a host", factsPage},
	}
	for _, k := range pluginKinds() {
		all = append(all, topic{k.name + "s", "The " + k.name + "s that playbooks have without ansible-core", k.page})
	}
	return all
}

// pluginKind is a kind of function in Jinja templates.
type pluginKind struct {
	name, example string
	names         func() []string
}

func pluginKinds() []pluginKind {
	return []pluginKind{
		{"filter", `msg: "{{ users | map(attribute='name') | join(', ') }}"`, jinja.FilterNames},
		{"test", `when: release is defined and release is version('2.0', '>=')`, jinja.TestNames},
		{"lookup", `msg: "{{ lookup('env', 'HOME') }}"` + "\nwith_fileglob: conf.d/*.conf", lookup.Names},
	}
}

func (k pluginKind) page(index) string {
	about := fmt.Sprintf(`hrun has these %[1]ss, which work as in Ansible; "ansible-doc -t %[1]s NAME" explains one. `+
		`Others run in an installed ansible-core.`, k.name)
	return wrap(about, "") + "\n" + wrap(strings.Join(k.names(), ", "), "  ") + "\nExample:\n" + indent(k.example, "  ")
}

// pluginNote says which filter, test or lookup has a name, or returns "".
func pluginNote(written string) (text string) {
	for _, k := range pluginKinds() {
		if slices.Contains(k.names(), project.ShortName(written)) {
			text += wrap(fmt.Sprintf(`hrun has the %[1]s %[2]s, which works as in Ansible:`, k.name, written), "") +
				fmt.Sprintf("  ansible-doc -t %s %s\n", k.name, written)
		}
	}
	return text
}

func templatesPage(x index) string {
	return "In Go recipes:\n\n" + x.task("files").Doc + "\nExample:\n" + indent(x.task("files.RenderFile").Example, "  ") +
		"\nA role can also render the Jinja templates of an Ansible role:\n" + indent(x.task("vars.Render").Example, "  ") +
		"\nIn playbooks:\n\n" + wrap(`Templates are Jinja, with the values of ansible-core 2.19 and later. `+
		`"hrun doc template" explains the module that renders a file. "hrun doc filters", "hrun doc tests" and `+
		`"hrun doc lookups" list what a template can use, and --syntax-check finds its undefined variables.`, "")
}

func factsPage(x index) string {
	var typed []moduledoc.Param
	for _, t := range x.tasks {
		if strings.HasPrefix(t.Name, "facts.") && strings.Contains(t.Signature, "() Fact[") {
			typed = append(typed, moduledoc.Param{Name: t.Name, Text: t.Summary})
		}
	}
	return "In Go recipes; \"hrun facts\" prints them:\n" + table(typed) + "\nExample:\n" + indent(x.task("facts.CPUs").Example, "  ") +
		"\n" + wrap(`In playbooks, as ansible_facts.NAME or ansible_NAME. Each network interface is a fact too. `+
		`"hrun exec HOST -m setup" prints those that a host has:`, "") + wrap(strings.Join(facts.Names(), ", "), "  ")
}
