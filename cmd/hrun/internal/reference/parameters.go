package reference

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
)

// family returns a table of a recipe and its sub-recipes.
func (g *generator) family(name string) string {
	table := header("Recipe", "Purpose")
	for _, r := range g.recipes {
		if r.Name == name || strings.HasPrefix(r.Name, name+"/") {
			table += row(code(r.Name), r.Doc)
		}
	}
	return table
}

// parameters returns a table of a recipe's top-level parameters, and a section for each
// one that has nested parameters.
func (g *generator) parameters(name string) (string, error) {
	i := slices.IndexFunc(g.recipes, func(r cli.Recipe) bool { return r.Name == name })
	if i < 0 {
		return "", fmt.Errorf("unknown recipe %q", name)
	}
	heading := func(title, place string) string {
		return fmt.Sprintf("## %s\n\nUnder `all: vars: %s:`.\n\n", title, place) + header("Parameter", "Type", "Default", "Description")
	}
	top, nested, section := heading("Parameters", name), "", ""
	for _, p := range parameter.List(g.recipes[i].Defaults) {
		text, err := g.describe(name, p)
		if err != nil {
			return "", err
		}
		line := row(code(p.Name), p.Type, cmp.Or(escape(g.recipes[i].DefaultTexts[p.Name]), code(p.Default)), text)
		end := strings.IndexAny(p.Name, ".[")
		if end < 0 {
			top += line
			continue
		}
		if section != p.Name[:end] {
			section = p.Name[:end]
			nested += "\n" + heading(section, name+": "+section)
		}
		nested += line
	}
	return top + nested, nil
}

var onlyDefault = regexp.MustCompile(`(?i)^(defaults?\b[^;]*)?$`)

// describe returns a parameter's doc comment in inventory terms.
func (g *generator) describe(recipe string, p parameter.Parameter) (string, error) {
	text, err := g.source.Comment(p)
	g.comments[p.Key()] = text
	if onlyDefault.MatchString(text) {
		g.undescribed = append(g.undescribed, fmt.Sprintf("%s.%s (%s)", recipe, p.Name, p.Key()))
	}
	return escape(p.Describe(text)), err
}
