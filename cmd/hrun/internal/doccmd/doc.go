// Package doccmd implements "hrun doc".
package doccmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/ansible/moduledoc"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// width is the number of columns that prose is wrapped at.
const width = 80

// Command returns "hrun doc".
func Command() *cobra.Command {
	return &cobra.Command{
		Use:   "doc [NAME]",
		Short: "Explain a task type, an Ansible module or a topic",
		Long: `Print the arguments and an example of a task type for Go recipes, or of a
module for playbooks and "hrun exec -m", with its return values. Without a
name, list them all, and topics such as filters and facts. The name of a Go
package lists its task types.`,
		Example: `  hrun doc file.Content
  hrun doc ansible.builtin.apt
  hrun doc filters`,
		Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: func(_ *cobra.Command, args []string, typed string) (names []string, _ cobra.ShellCompDirective) {
			if all, err := load(); err == nil && len(args) == 0 {
				names = slices.DeleteFunc(all.names(typed), func(name string) bool { return !strings.HasPrefix(name, typed) })
			}
			return names, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: invocation.Action(func(_ context.Context, in *invocation.Invocation, args []string) error {
			all, err := load()
			if err != nil {
				return err
			}
			var text string
			if len(args) == 0 {
				text = all.list()
			} else if text, err = all.explain(args[0]); err != nil {
				return err
			}
			_, err = fmt.Fprint(in.Stdout, in.WithName(text))
			return err
		}),
	}
}

// index is all that can be explained.
type index struct {
	tasks   []Task
	modules []moduledoc.Doc
}

func load() (all index, err error) {
	all.tasks, err = builtinTasks()
	if err == nil {
		all.modules, err = moduledoc.All()
	}
	return all, err
}

// names returns all names. Those of modules are in the collection that like starts with, if any.
func (x index) names(like string) (names []string) {
	collection := ""
	if i := strings.LastIndexByte(like, '.'); i > 0 && project.ShortName(like[:i]+".x") == "x" {
		collection = like[:i+1]
	}
	for _, m := range x.modules {
		for _, name := range m.Names {
			names = append(names, collection+name)
		}
	}
	for _, t := range x.tasks {
		names = append(names, t.Name)
	}
	for _, t := range topics() {
		names = append(names, t.name)
	}
	return names
}

// task returns the entry of a Go name, or the zero value.
func (x index) task(name string) Task {
	if i := slices.IndexFunc(x.tasks, func(t Task) bool { return strings.EqualFold(t.Name, name) }); i >= 0 {
		return x.tasks[i]
	}
	return Task{}
}

func (x index) explain(written string) (string, error) {
	name := project.ShortName(written)
	if _, inTasks, ok := strings.Cut("/"+name, "/tasks/"); ok { // an import path
		name = inTasks
	}
	if t := x.task(name); t.Name != "" {
		return t.page(), nil
	}
	for _, t := range topics() {
		if t.name == name {
			return t.page(x), nil
		}
	}
	var pages []string
	if i := slices.IndexFunc(x.modules, func(m moduledoc.Doc) bool { return slices.Contains(m.Names, name) }); i >= 0 {
		pages = append(pages, modulePage(x.modules[i]))
	}
	if rows := x.listPackage(name); rows != "" && (pages == nil || name == written) {
		pages = append(pages, "Task types in package "+name+", for Go recipes:\n"+rows)
	}
	if note := pluginNote(written); pages == nil && note != "" {
		return note, nil
	}
	if pages != nil {
		return strings.Join(pages, "\n"), nil
	}
	names := x.names(written)
	nearest := spelling.Nearest(written, names)
	if i := slices.IndexFunc(names, func(n string) bool { return strings.HasSuffix(strings.ToLower(n), "."+strings.ToLower(name)) }); nearest == "" && i >= 0 {
		nearest = names[i]
	}
	if nearest != "" {
		return "", cmderr.Usagef("unknown task type or module %q%s", written, spelling.Suggestion(nearest))
	}
	return "", cmderr.Usagef("unknown task type or module %q; \"hrun doc\" lists hrun's own, and ansible-doc explains other modules", written)
}

func modulePage(m moduledoc.Doc) string {
	text := wrap(m.Names[0]+": "+m.Summary, "")
	if len(m.Names) > 1 {
		text += "Other names: " + strings.Join(m.Names[1:], ", ") + "\n"
	}
	if params := m.Params(); len(params) == 0 {
		text += "\nIt has no arguments.\n"
	} else {
		text += "\nArguments:\n" + table(params)
	}
	if rules := m.Rules(); rules != nil {
		text += "\n" + wrap(strings.Join(rules, " "), "  ")
	}
	if returns := m.Returns(); len(returns) > 0 {
		text += "\nReturn values, besides changed, failed and msg:\n" + table(returns)
	}
	return text + "\nExample:\n" + indent(m.Example, "  ")
}

// table returns names and their texts in two columns. A row of several names takes a line of its own.
func table(rows []moduledoc.Param) (text string) {
	column := 0
	for _, p := range rows {
		if !strings.Contains(p.Name, ",") {
			column = max(column, len(p.Name))
		}
	}
	for _, p := range rows {
		text += row(p, column)
	}
	return text
}

// row returns a name and its wrapped text. A name that is wider than its column takes a line of its own.
func row(p moduledoc.Param, column int) string {
	lines := wrap(p.Text, strings.Repeat(" ", column+4))
	if len(p.Name) > column {
		return wrap(p.Name, "  ") + lines
	}
	return fmt.Sprintf("  %-*s  %s", column, p.Name, strings.TrimLeft(lines, " "))
}

// wrap breaks lines only at spaces, because names may contain hyphens.
func wrap(text, margin string) string {
	var lines []string
	for word := range strings.FieldsSeq(text) {
		if last := len(lines) - 1; last >= 0 && len(margin+lines[last]+word) < width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return indent(strings.Join(lines, "\n"), margin)
}

func indent(text, margin string) (indented string) {
	for line := range strings.Lines(text) {
		indented += strings.TrimRight(margin+line, " \n") + "\n"
	}
	return indented
}
