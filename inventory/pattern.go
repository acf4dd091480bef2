package inventory

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/config/hostglob"
	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// Match returns the hosts whose inventory names (never addresses) match a pattern. Parts
// are separated by commas, colons or spaces; use commas if names contain the other two.
// A part is all or *, a host, a group, a glob (*, ?, [a-z]), ~REGEX, or @FILE with one
// part per line. Globs and regular expressions match both hosts and groups. A subscript
// such as [0], [-1], [0:2] (inclusive) or [1:] selects from a part's matches. Plain
// parts are combined first, then &PART intersects, then !PART excludes. A pattern
// without plain parts starts from all.
//
// It returns a [*NoMatchError] if no host is left, or if a part without wildcards
// matches nothing, because a misspelled !PART would silently exclude no host.
func (inv *Inventory) Match(pattern string) ([]Host, error) {
	parts, err := inv.splitPattern(pattern)
	if err != nil {
		return nil, err
	}
	if parts, err = inv.readPatternFiles(parts); err != nil {
		return nil, err
	}
	m := matcher{inv: inv, hosts: inv.names(), members: func(group string) ([]string, bool) {
		hosts, exists := inv.group(group)
		return namesOf(hosts), exists
	}}
	names := combine(parts, m.match)
	if m.err != nil {
		return nil, m.err
	}
	if len(names) == 0 {
		return nil, &NoMatchError{Pattern: pattern}
	}
	hosts := make([]Host, len(names))
	for i, name := range names {
		hosts[i] = inv.hosts[inv.byName[name]]
	}
	return hosts, nil
}

// combine returns the hosts that the parts of a pattern leave.
func combine(parts []string, match func(part string) []string) []string {
	var union, both, without []string
	for _, part := range parts {
		switch part[0] {
		case '&':
			both = append(both, part[1:])
		case '!':
			without = append(without, part[1:])
		default:
			union = append(union, part)
		}
	}
	if len(union) == 0 {
		union = []string{all}
	}
	var names []string
	for _, part := range union {
		names = append(names, match(part)...)
	}
	names = unique(names)
	for _, part := range both {
		kept := setOf(match(part))
		names = slices.DeleteFunc(names, func(name string) bool { return !kept[name] })
	}
	for _, part := range without {
		dropped := setOf(match(part))
		names = slices.DeleteFunc(names, func(name string) bool { return dropped[name] })
	}
	return names
}

// matcher matches the parts of a pattern and keeps the first error.
type matcher struct {
	inv     *Inventory
	hosts   []string
	members func(group string) (hosts []string, exists bool)
	err     error
}

func (m *matcher) match(part string) []string {
	names, err := m.matchPart(part)
	if err != nil && m.err == nil {
		m.err = err
	}
	return names
}

func (m *matcher) matchPart(part string) ([]string, error) {
	if m.inv.has(part) {
		return m.exactly(part), nil
	}
	name, choose, err := splitSubscript(part)
	if err != nil {
		return nil, err
	}
	names, err := m.named(name)
	if err != nil {
		return nil, err
	}
	chosen := choose(names)
	if len(names) > 0 && len(chosen) == 0 {
		return nil, &NoMatchError{Pattern: part, Of: len(names)}
	}
	return chosen, nil
}

// named returns the hosts that a name, glob or regular expression matches, directly or
// through a group. A group takes precedence over a host with the same name.
func (m *matcher) named(name string) ([]string, error) {
	if name == "*" {
		name = all
	}
	if m.inv.has(name) {
		return m.exactly(name), nil
	}
	matches, err := hostglob.Compile(name)
	if err != nil {
		return nil, fmt.Errorf("pattern %q: %w", name, err)
	}
	if matches == nil {
		return nil, &NoMatchError{Pattern: name, Nearest: spelling.Nearest(name, slices.Concat(m.inv.Groups(), m.hosts))}
	}
	var found []string
	for _, group := range m.inv.tree.names {
		if matches(group) {
			hosts, _ := m.members(group)
			found = append(found, hosts...)
		}
	}
	for _, host := range m.hosts {
		if matches(host) {
			found = append(found, host)
		}
	}
	return unique(found), nil
}

// exactly returns the hosts of the group of that name or, if there is none, the
// host.
func (m *matcher) exactly(name string) []string {
	if hosts, ok := m.members(name); ok {
		return hosts
	}
	return []string{name}
}

func namesOf(hosts []Host) []string {
	names := make([]string, len(hosts))
	for i, h := range hosts {
		names[i] = h.Name
	}
	return names
}

func setOf(names []string) map[string]bool {
	set := make(map[string]bool, len(names))
	for _, name := range names {
		set[name] = true
	}
	return set
}

// subscript matches Ansible's subscripts; other brackets belong to a glob.
const subscript = `^(.+)\[(?:(-?[0-9]+)|([0-9]+)[:-]([0-9]*))\]$`

// splitSubscript removes a part's subscript and returns a function that applies it.
func splitSubscript(part string) (name string, choose func([]string) []string, err error) {
	groups := regexp.MustCompile(subscript).FindStringSubmatch(part)
	if groups == nil || part[0] == '~' {
		return part, func(names []string) []string { return names }, nil
	}
	one := groups[2] != ""
	from, err := strconv.Atoi(groups[2] + groups[3])
	to := from
	if err == nil && !one {
		to = -1
		if groups[4] != "" {
			to, err = strconv.Atoi(groups[4])
		}
	}
	if err != nil {
		return "", nil, fmt.Errorf("pattern %q: %w", part, err)
	}
	return groups[1], func(names []string) []string {
		first, last := from, to
		if first < 0 {
			first += len(names)
		}
		if last < 0 {
			last += len(names)
		}
		if first < 0 || first >= len(names) || last < first {
			return nil
		}
		return names[first : min(last, len(names)-1)+1]
	}, nil
}
