package inventory

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// splitPattern splits a pattern at commas, then at colons and spaces, except inside
// brackets, regular expressions, IPv6 addresses and known names.
func (inv *Inventory) splitPattern(pattern string) ([]string, error) {
	if inv.has(pattern) {
		return []string{pattern}, nil
	}
	var parts []string
	for _, part := range splitOutside(pattern, ",") {
		part = strings.TrimSpace(part)
		bare := strings.TrimLeft(part, "!&")
		switch {
		case inv.has(bare) || isAddressGlob(bare) || strings.HasPrefix(bare, "@"):
			parts = append(parts, part)
		case strings.HasPrefix(bare, "~"):
			expression, rest := splitExpression(part)
			parts = append(append(parts, expression), splitOutside(rest, ": \t")...)
		default:
			parts = append(parts, splitOutside(part, ": \t")...)
		}
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	for i, part := range parts {
		parts[i] = strings.TrimSpace(part)
		if strings.Trim(part, "!& \t") == "" {
			return nil, fmt.Errorf("pattern %q: a part is empty", pattern)
		}
	}
	if len(parts) == 0 {
		return nil, fmt.Errorf("pattern %q is empty", pattern)
	}
	return parts, nil
}

// has reports whether there is a group or a host of exactly that name.
func (inv *Inventory) has(name string) bool {
	_, group := inv.tree.hosts[name]
	_, host := inv.byName[name]
	return group || host || name == all || name == ungrouped
}

var wildcard = lazyregexp.New(`\[[^]]*\]|[*?]`)

// isAddressGlob reports whether s is an IPv6 address, possibly with wildcards.
func isAddressGlob(s string) bool {
	for _, something := range []string{"", "0"} {
		if _, err := netip.ParseAddr(wildcard().ReplaceAllString(s, something)); err == nil {
			return true
		}
	}
	return false
}

// splitExpression splits exclusions and intersections off a regular expression, as in
// ~web.*:!web1. Other colons are part of the expression.
func splitExpression(s string) (expression, rest string) {
	for _, part := range splitOutside(s, ":") {
		if part != "" && strings.IndexByte("!&", part[0]) >= 0 && expression != "" {
			return strings.TrimSuffix(expression, ":"), s[len(expression):]
		}
		expression += part + ":"
	}
	return s, ""
}

// splitOutside splits s at separators that are not in brackets.
func splitOutside(s, separators string) []string {
	var parts []string
	depth, start := 0, 0
	for i := range len(s) {
		switch c := s[i]; {
		case strings.IndexByte("[({", c) >= 0:
			depth++
		case strings.IndexByte("])}", c) >= 0:
			depth--
		case depth <= 0 && strings.IndexByte(separators, c) >= 0:
			parts = append(parts, s[start:i])
			start = i + 1
		}
	}
	return append(parts, s[start:])
}

// readPatternFiles replaces each @FILE with the file's lines.
func (inv *Inventory) readPatternFiles(parts []string) ([]string, error) {
	var all []string
	for _, part := range parts {
		path, ok := strings.CutPrefix(part, "@")
		if !ok {
			all = append(all, part)
			continue
		}
		data, err := inv.env.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("pattern %q: %w", part, err)
		}
		for line := range strings.Lines(string(data)) {
			line = strings.TrimSpace(line)
			if line == "" || line[0] == '#' {
				continue
			}
			if line[0] == '@' {
				return nil, fmt.Errorf("pattern %q: the file names another file, %q", part, line)
			}
			more, err := inv.splitPattern(line)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", path, err)
			}
			all = append(all, more...)
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("pattern %q: the file names no hosts", strings.Join(parts, ","))
	}
	return all, nil
}
