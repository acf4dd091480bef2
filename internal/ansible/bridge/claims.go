package bridge

import (
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// claimsOf returns the files that a task may edit on its host, or nil if it seems to edit none, as the
// call of a cloud's API does. Nothing says so for certain, so all that looks like a path counts as one.
func (b *Bridge) claimsOf(t Task) []effect.Claim {
	claims := pathClaims("", t.Arguments)
	if len(claims) == 0 && b.Standalone(t.Name, t.Collections) == "" && b.editsByDefault(t.Name, t.Collections) {
		return effect.AnyFile()
	}
	return claims
}

// editsByDefault reports whether a module may edit a file that its arguments do not name: it is one of
// those that manage the system, or it has an option for a path, which may have a default.
func (b *Bridge) editsByDefault(name string, collections []string) bool {
	file, _, _ := b.Locate(plugins.Module, name, collections)
	if known, ok := b.editors.Load(file); ok {
		return known.(bool)
	}
	core, _ := b.Core() // without it, the task fails anyway
	edits := file == "" || strings.HasPrefix(file, core.Package+"/") || strings.Contains(file, "/ansible/posix/") ||
		slices.ContainsFunc([]string{"path", "dest", "file"}, func(option string) bool { return b.Documents(name, collections, option) })
	b.editors.Store(file, edits)
	return edits
}

var pathOption = lazyregexp.New(`(^|_)(path|dest|destination|src|file|filename|dir|directory|chdir|creates|removes)s?$`)

// pathClaims returns a claim for each path in the value of an option, at any depth.
func pathClaims(option string, v any) (claims []effect.Claim) {
	if d, ok := v.(*jinja.Dict); ok {
		for key, item := range d.All {
			claims = append(claims, pathClaims(fmt.Sprint(key), item)...)
		}
		return claims
	}
	switch v.(type) {
	case string, jinja.Text:
		return claimsIn(option, fmt.Sprint(v))
	}
	items, _ := jinja.List(v)
	for _, item := range items {
		claims = append(claims, pathClaims(option, item)...)
	}
	return claims
}

func claimsIn(option, text string) []effect.Claim {
	words := strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(" \t\n,=\"'", c) })
	switch {
	case path.IsAbs(text) && len(words) == 1:
		return []effect.Claim{{Resource: effect.Resource{Kind: effect.Tree, Name: text}}}
	case text != "" && pathOption().MatchString(option), slices.ContainsFunc(words, mayBePath):
		return effect.AnyFile()
	}
	return nil
}

// mayBePath reports whether a word has a slash, and is no network, URL or name of a resource at AWS.
func mayBePath(word string) bool {
	if _, err := netip.ParsePrefix(word); err == nil || strings.HasPrefix(word, "arn:") {
		return false
	}
	if scheme, _, isURL := strings.Cut(word, "://"); isURL {
		return scheme == "file" || scheme == "sqlite"
	}
	return strings.Contains(word, "/") || word == "~"
}
