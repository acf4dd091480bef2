// Package lacking finds the places where a setting of ansible.cfg that hrun lacks would change what a
// playbook does. A run stops there, and otherwise only warns of the setting. [Plugins] does the same
// for the plugins that hrun does not run.
package lacking

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Guard judges the parts of one run. Nil refuses nothing, and so does a method that returns nil. Once
// the run has started, it is safe for concurrent use.
type Guard struct {
	settings  map[ansiblecfg.Effect]ansiblecfg.Lacking
	rejected  []string        // the modules that plugin_filters_cfg lists
	cacheable map[string]bool // the variables that set_fact would keep for later runs
}

// New returns nil if none of the settings concerns the run. Legacy says that templates have the values
// of Ansible 2.18.
func New(settings []ansiblecfg.Lacking, legacy bool) *Guard {
	g := &Guard{settings: map[ansiblecfg.Effect]ansiblecfg.Lacking{}, cacheable: map[string]bool{}}
	for _, s := range settings {
		if legacy || !s.Effect.Legacy() {
			g.settings[s.Effect] = s
		}
	}
	if len(g.settings) == 0 {
		return nil
	}
	if s, ok := g.settings[ansiblecfg.OnModules]; ok {
		g.rejected = rejectedModules(s)
	}
	return g
}

type guardKey struct{}

// In returns the context for the run that the guard judges.
func (g *Guard) In(ctx context.Context) context.Context {
	if g == nil {
		return ctx
	}
	return context.WithValue(ctx, guardKey{}, g)
}

// Of returns the guard of a run's context, which may both be nil.
func Of(ctx context.Context) *Guard {
	if ctx == nil {
		return nil
	}
	g, _ := ctx.Value(guardKey{}).(*Guard)
	return g
}

// refuse returns an error if the run has a setting with that effect. The rest says where it matters.
func (g *Guard) refuse(effect ansiblecfg.Effect, format string, args ...any) error {
	if g == nil {
		return nil
	}
	s, ok := g.settings[effect]
	if !ok {
		return nil
	}
	return s.Refusal(fmt.Sprintf(format, args...))
}

// Fact judges the read of a fact that the run has not gathered.
func (g *Guard) Fact(name string) error {
	return g.refuse(ansiblecfg.OnCachedFacts, "%s, which this run has not gathered", name)
}

// Undefined judges the read of a variable that nothing defines.
func (g *Guard) Undefined(name string) error {
	if g == nil || !g.cacheable[name] {
		return nil
	}
	return g.refuse(ansiblecfg.OnCachedFacts, "%s, which an earlier run may have cached", name)
}

// Null judges a template whose value is null.
func (g *Guard) Null() error { return g.refuse(ansiblecfg.OnNull, "a template whose value is null") }

// Lookup judges what a lookup has found.
func (g *Guard) Lookup(plugin string, found []any) error {
	err := g.refuse(ansiblecfg.OnLookupResults, "the lookup %s, whose result has a template", plugin)
	if err == nil || !templateStart().MatchString(fmt.Sprint(found...)) {
		return nil
	}
	return err
}

var (
	templateStart  = lazyregexp.New(`\{[{%]`)
	embeddedInTerm = lazyregexp.New(`\b(?:lookup|query|q)\(\s*['"][\w.]+['"]\s*,\s*(?:'[^']*|"[^"]*)\{\{`)
	filterCall     = lazyregexp.New(`\|\s*(?:ansible\.builtin\.)?(\w+)(\([^)]*\bsalt\s*=)?`)
)

// Text judges the templates in a file of the project.
func (g *Guard) Text(file, text string) error {
	if g == nil {
		return nil
	}
	if err := g.refuse(ansiblecfg.OnEmbedded, "a lookup in %s", file); err != nil && embeddedInTerm().MatchString(text) {
		return err
	}
	typed := differing(g.settings[ansiblecfg.OnTextFilters], "json", "ppretty", "string", "to_json", "to_nice_json", "to_nice_yaml", "to_yaml")
	for _, match := range filterCall().FindAllStringSubmatch(text, -1) {
		var err error
		if name := match[1]; name == "vault" && match[2] == "" {
			err = g.refuse(ansiblecfg.OnVaultFilter, "the filter vault in %s", file)
		} else if slices.Contains(typed, name) {
			err = g.refuse(ansiblecfg.OnTextFilters, "the filter %s in %s", name, file)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// differing returns the items that only one of a setting and its default has, or none if it is not set.
func differing(s ansiblecfg.Lacking, usual ...string) (items []string) {
	given := s.List()
	if len(given) == 0 {
		return nil
	}
	for _, item := range slices.Concat(given, usual) {
		if slices.Contains(given, item) != slices.Contains(usual, item) {
			items = append(items, strings.TrimPrefix(item, "ansible.builtin."))
		}
	}
	return items
}
