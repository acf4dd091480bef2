package reference

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/inventory"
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

var (
	onlyDefault  = regexp.MustCompile(`(?i)^(defaults?\b[^;]*)?$`)
	plainDefault = regexp.MustCompile(`[;,.] (?i:default:?|the default is|defaults to) ("[^"]*"\.?|\S+)$`)
	goName       = regexp.MustCompile(`(^|\. )?\[?\b([a-z]+\.)?[A-Z]\w*(\.[A-Z]\w*)*\]?`)
	camelCase    = regexp.MustCompile(`[a-z]\.?[A-Z]`)
)

// describe returns a parameter's doc comment in inventory terms.
func (g *generator) describe(recipe string, p parameter.Parameter) (string, error) {
	declared := strings.TrimPrefix(p.Struct.PkgPath(), module) + "." + p.Struct.Name()
	text, err := g.source.comment(declared, p.Field.Name)
	if onlyDefault.MatchString(text) {
		g.undescribed = append(g.undescribed, fmt.Sprintf("%s.%s (%s.%s)", recipe, p.Name, declared, p.Field.Name))
	}
	return description(text, p), err
}

// description adapts a doc comment to a table row.
func description(comment string, p parameter.Parameter) string {
	if p.Default != "" { // it has its own column, and the recipe may override the type's
		comment = plainDefault.ReplaceAllString(comment, "")
	}
	comment = regexp.MustCompile(`^`+p.Field.Name+` (is|are) `).ReplaceAllString(comment, "")
	comment = strings.NewReplacer(". nil ", ". Omitting it ", ". Nil ", ". Omitting it ", "; nil ", "; omitting it ").Replace(comment)
	return inventoryNames(escape(comment), p)
}

// inventoryNames replaces the Go names of a field and its siblings with parameter names.
// It leaves words that may be plain English: acronyms, products such as Corosync, and the
// first word of a later sentence.
func inventoryNames(text string, p parameter.Parameter) string {
	return goName.ReplaceAllStringFunc(text, func(match string) string {
		word, startsSentence := strings.CutPrefix(match, ". ")
		name, t := parameterPath(p.Struct, strings.Trim(word, "[]"))
		if name == "" || !camelCase.MatchString(word) && (startsSentence || word == strings.ToUpper(word) || t.Kind() == reflect.Struct) {
			return match
		}
		return strings.TrimSuffix(match, word) + code(name)
	})
}

// parameterPath turns "Corosync.TwoNode" into "corosync.two_node" and its type. The name
// is empty if t has no such parameter.
func parameterPath(t reflect.Type, path string) (string, reflect.Type) {
	var names []string
	for part := range strings.SplitSeq(path, ".") {
		if t.Kind() != reflect.Struct {
			return "", nil
		}
		field, found := t.FieldByName(part)
		name, settable := inventory.ParameterName(field)
		if !found || !settable {
			return "", nil
		}
		names, t = append(names, name), field.Type
	}
	return strings.Join(names, "."), t
}
