package cli

import (
	"cmp"
	"context"
	"fmt"
	"go/token"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
)

func (p *Program) recipes() *cobra.Command {
	return &cobra.Command{
		Use:               "recipes [NAME]",
		Short:             "List recipes, or show a recipe's parameters",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: p.completeRecipes,
		RunE: p.do(func(_ context.Context, args []string) error {
			if len(args) == 0 {
				return p.printRecipes()
			}
			r, err := p.recipe(args[0])
			if err != nil {
				return err
			}
			return p.printParameters(r)
		}),
	}
}

func (p *Program) printRecipes() error {
	w := tabwriter.NewWriter(p.Stdout, 0, 0, 2, ' ', 0)
	for _, r := range p.Recipes {
		_, _ = fmt.Fprintf(w, "%s\t%s\n", r.Name, r.Doc) // the writer keeps its error for Flush
	}
	return w.Flush()
}

func (p *Program) printParameters(r Recipe) error {
	w := tabwriter.NewWriter(p.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintf(w, "%s: %s\n", r.Name, r.Doc)
	all := parameter.List(r.Defaults)
	if len(all) == 0 {
		_, _ = fmt.Fprintf(w, "\nIt has no parameters.\n")
		return w.Flush()
	}
	_, _ = fmt.Fprintf(w, "\nSet parameters under \"all: vars: %[1]s:\" in the inventory,\nor with -e %[1]s.NAME=VALUE:\n", r.variable())
	_, _ = fmt.Fprintf(w, "  NAME\tTYPE\tDEFAULT\n")
	for _, a := range all {
		_, _ = fmt.Fprintf(w, "  %s\t%s\t%s\n", a.Name, a.Type, cmp.Or(r.DefaultTexts[a.Name], a.Default, "-"))
	}
	switch places := declarations(all); {
	case len(places) == 0:
	case strings.HasPrefix(places[0], "github.com/hrun-dev/hrun/recipes/"+r.variable()+"."):
		_, _ = fmt.Fprintf(w, "\nFor descriptions, see docs/reference/%s.md in hrun's repository.\n", r.variable())
	default:
		_, _ = fmt.Fprintf(w, "\nFor descriptions (requires the source code), run:\n  go doc %s\n", strings.Join(places, "\n  go doc "))
	}
	return w.Flush()
}

// declarations returns the types that declare the parameters, if "go doc" can show them.
func declarations(all []parameter.Parameter) (places []string) {
	for _, a := range all {
		name := a.Struct.PkgPath() + "." + a.Struct.Name()
		if token.IsExported(a.Struct.Name()) && a.Struct.PkgPath() != "main" && !slices.Contains(places, name) {
			places = append(places, name)
		}
	}
	return places
}

// completeRecipes completes the names of recipes.
func (p *Program) completeRecipes(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, r := range p.Recipes {
		if strings.HasPrefix(r.Name, begun) {
			names = append(names, r.Name+"\t"+r.Doc)
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
