package describe

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"strings"
	"text/tabwriter"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/inventory"
)

// RecipesCommand returns "hrun recipes".
func RecipesCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "recipes [NAME [PARAMETER]]",
		Short: "List recipes, or show a recipe's parameters",
		Long: `List the recipes, or show the parameters of one with their types and defaults.
With a PARAMETER, show only that one and those below it.`,
		Example: `  hrun recipes
  hrun recipes hapx
  hrun recipes hapx proxy.check`,
		Args: cobra.MaximumNArgs(2),
		RunE: invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
			if len(args) == 0 {
				return printRecipes(in)
			}
			if err := in.SwitchProgram(ctx, args[:1]); err != nil {
				return err
			}
			r, err := in.Config.Catalog.Find(args[0])
			if err != nil {
				return err
			}
			return printParameters(ctx, in, r, strings.Join(args[1:], ""))
		}),
	}
}

func printRecipes(in *invocation.Invocation) error {
	w := tabwriter.NewWriter(in.Stdout, 0, 0, 2, ' ', 0)
	for _, r := range in.Config.Catalog.Recipes {
		_, _ = fmt.Fprintf(w, "%s\t%s\n", r.Name, r.Doc) // the writer keeps its error for Flush
	}
	return w.Flush()
}

// longList is the number of parameters from which a list ends with a hint about sections.
const longList = 40

// printParameters prints all parameters, or the section of one.
func printParameters(ctx context.Context, in *invocation.Invocation, r catalog.Recipe, only string) (err error) {
	text, all := strings.TrimSuffix(r.Name+": "+r.Doc, ": ")+"\n\n", append(parameter.List(r.Defaults), parameter.Flat(r.Defaults)...)
	if len(all) == 0 {
		_, err := fmt.Fprintln(in.Stdout, text+"It has no parameters.")
		return err
	}
	if only != "" {
		if all, err = section(r, all, only); err != nil {
			return err
		}
	}
	comments, err := parameterComments(ctx, r.Dir, all)
	if err != nil {
		return err
	}
	names, types := len("NAME"), len("TYPE")
	for _, a := range all {
		names, types = max(names, len(a.Name)), max(types, len(a.Type))
	}
	row := func(name, kind, value string) string {
		if line := fmt.Sprintf("  %-*s  %-*s  %s", names, name, types, kind, value); ansi.StringWidth(line) <= 80 {
			return line + "\n"
		}
		return fmt.Sprintf("  %-*s  %s\n", names, name, kind) + indented("default: "+value)
	}
	for i, a := range all {
		if i == 0 || a.Flat != all[i-1].Flat {
			text += strings.Repeat("\n", min(i, 1)) + howToSet(r, a) + row("NAME", "TYPE", "DEFAULT")
		}
		d := a.Describe(comments[a.Key()])
		value := cmp.Or(r.DefaultTexts[a.Name], a.Default, d.Default, d.DefaultText, "-")
		if inventory.ParameterRequired(a.Field) && (value == "-" || value == "false") {
			value = "(required)"
		}
		text += row(a.Name, a.Type, value) + indented(d.Text)
	}
	if sections := topSections(all); only == "" && len(all) >= longList && sections != nil {
		text += fmt.Sprintf("\nTo show one parameter and those below it, run \"%s recipes %s PARAMETER\":\n", in.Name, r.Name) + indented(strings.Join(sections, ", "))
	}
	_, err = fmt.Fprint(in.Stdout, text)
	return err
}

// howToSet returns the heading for the parameters that are set like p.
func howToSet(r catalog.Recipe, p parameter.Parameter) string {
	if p.Flat {
		return "Set these variables in the inventory, or with -e NAME=VALUE:\n"
	}
	return fmt.Sprintf("Set parameters under \"all: vars: %[1]s:\" in the inventory,\nor with -e %[1]s.NAME=VALUE:\n", r.Variable())
}

// indented wraps the text below a row at 80 columns.
func indented(text string) (lines string) {
	for line := range strings.Lines(ansi.Wordwrap(text, 73, "")) { // a hyphen may follow
		lines += "      " + strings.TrimSpace(line) + "\n"
	}
	return lines
}

// parameterComments returns doc comments by [parameter.Parameter.Key]. Those that are not
// built in come from the source, if the module in dir has it.
func parameterComments(ctx context.Context, dir string, all []parameter.Parameter) (map[string]string, error) {
	comments, err := parameter.BuiltinComments()
	if err != nil {
		return nil, err
	}
	source := parameter.NewSource(func(pkg string) (string, error) {
		if info, ok := debug.ReadBuildInfo(); ok && pkg == "main" {
			pkg = info.Path
		}
		found, err := gotool.Run(ctx, dir, "list", "-find", "-buildvcs=false", "-f", "{{.Dir}}", pkg)
		return strings.TrimSpace(found), err
	})
	for _, a := range all {
		if _, known := comments[a.Key()]; !known {
			comments[a.Key()], _ = source.Comment(a)
		}
	}
	return comments, nil
}
