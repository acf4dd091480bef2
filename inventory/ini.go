package inventory

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/config/hostrange"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// iniSection is the section of an INI file that is being read.
type iniSection struct {
	group string
	kind  string // "hosts", "vars" or "children"
}

// iniReference refers to a group that must be defined by the end of the file.
type iniReference struct {
	place   value.Place
	group   string
	resolve func()
}

// readINI reads an inventory in Ansible's INI format.
func (d *draft) readINI(data []byte, at value.Place) {
	lines := iniLines(data)
	if !d.rangesFit(iniRanges(lines, at)) {
		return
	}
	section := iniSection{ungrouped, "hosts"}
	var references []iniReference
	headers := map[string][]int{} // the lines of each new group's sections, up to the one that declares it
	for i, line := range lines {
		at := at
		at.Line = i + 1
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		if code, _, _ := strings.Cut(line, " #"); !utf8.ValidString(code) {
			d.fault(at.Errorf("%w", value.ErrEncoding))
			continue
		}
		if next, ok := parseSection(line); ok {
			next.group = d.groupName(next.group)
			section = next
			if d.groups[next.group] == nil {
				headers[next.group] = append(headers[next.group], at.Line)
				d.seen.groups = append(d.seen.groups, next.group)
			}
			if err := section.check(); err != nil {
				d.fault(at.Errorf("%w", err))
			} else if section.kind == "vars" {
				references = append(references, iniReference{at, section.group, func() {}})
			} else {
				d.group(section.group)
			}
			continue
		}
		group := section.group
		switch section.kind {
		case "hosts":
			d.readHostLine(group, line, at)
		case "vars":
			key, value, err := parseVarsLine(line, at)
			if err != nil {
				d.fault(at.Errorf("%w", err))
				continue
			}
			references = append(references, iniReference{at, group, func() { d.setGroup(group, key, value) }})
		case "children":
			child, _, _ := strings.Cut(line, "#")
			child = d.groupName(strings.TrimSpace(child))
			references = append(references, iniReference{at, child, func() { d.addChild(group, child, at) }})
		}
	}
	before := len(d.seen.links)
	d.resolve(references)
	sortLinks(d.seen.links[before:], headers)
}

// sortLinks puts links in Ansible's order, which defers an unknown child until it is
// declared.
func sortLinks(links []link, headers map[string][]int) {
	linked := func(l link) int {
		if lines := headers[l.child]; len(lines) > 0 && l.line < lines[0] {
			return lines[len(lines)-1]
		}
		return l.line
	}
	slices.SortStableFunc(links, func(a, b link) int { return linked(a) - linked(b) })
}

func iniLines(data []byte) []string { return strings.Split(string(input.Text(data)), "\n") }

// parseSection reports whether the line is a section, which an address such as
// [::1]:22 is not.
func parseSection(line string) (iniSection, bool) {
	head, comment, _ := strings.Cut(line, "]")
	comment = strings.TrimSpace(comment)
	if line[0] != '[' || head == line || comment != "" && comment[0] != '#' && comment[0] != ';' {
		return iniSection{}, false
	}
	if _, ok := hostrange.BracketedAddress(head + "]"); ok {
		return iniSection{}, false
	}
	group, kind, given := strings.Cut(strings.TrimSpace(head[1:]), ":")
	if !given {
		kind = "hosts"
	}
	return iniSection{group, kind}, true
}

func (s iniSection) check() error {
	if !slices.Contains(sections, s.kind) {
		return fmt.Errorf("section [%s] has an unknown kind%s", secret.WithoutValue(s.group+":"+s.kind), spelling.Suggestion(spelling.Nearest(s.kind, sections)))
	}
	if strings.ContainsAny(s.group, " \t") { // a YAML file may have such groups, as with Ansible
		return fmt.Errorf("%q is not a valid group name", secret.WithoutValue(s.group))
	}
	return checkGroupName(s.group)
}

// checkGroupName rejects invalid names. It allows spaces, colons and brackets, because
// scripts derive group names from tags.
func checkGroupName(name string) error {
	if name == "" || strings.ContainsFunc(name, unicode.IsControl) {
		return fmt.Errorf("%q is not a valid group name", secret.WithoutValue(name))
	}
	return nil
}

// readHostLine reads a host or a range of hosts, and its variables.
func (d *draft) readHostLine(group, line string, at value.Place) {
	fields, err := shellwords.Split(line, true)
	if err != nil {
		d.fault(at.Errorf("%w", err))
		return
	}
	if len(fields) == 0 {
		return
	}
	if r, found := falseSeparator(line, fields); found {
		d.fault(at.Errorf("the invisible character %U does not separate variables; replace it with a space, or quote the value that contains it", r))
		return
	}
	key, _, assigned := strings.Cut(fields[0], "=")
	if assigned && value.IsConnectionVariable(key) || len(fields) > 1 && strings.HasPrefix(fields[1], "=") {
		d.fault(settingFault(at, group, key))
		return
	}
	names := d.addHosts(group, fields[0], at)
	if assigned && len(names) > 0 {
		d.settings[names[0]] = errors.Join(d.settings[names[0]], settingFault(at, group, key))
	}
	for _, name := range names {
		h := d.hosts[name]
		h.inline = slices.Grow(h.inline, len(fields)-1)
	}
	for _, field := range fields[1:] {
		key, val, ok := strings.Cut(field, "=")
		if !ok || key == "" {
			// The word is not shown: it may be part of a password with a space.
			d.fault(at.Errorf("host variables must have the form key=value; quote values that contain spaces"))
			continue
		}
		parsed, err := value.ParseLiteral(val, at)
		if err != nil {
			d.fault(at.Errorf("%s: %w", key, err))
			continue
		}
		for _, name := range names {
			d.setHost(name, key, parsed)
		}
	}
}

// falseSeparator finds a character such as a no-break space that stands between the fields
// of a host line. It would make a variable, which may be a password, part of the host's
// name or of another variable.
func falseSeparator(line string, fields []string) (rune, bool) {
	names := func(fields []string) (all []string) {
		for _, field := range fields {
			if name, _, ok := strings.Cut(field, "="); ok {
				all = append(all, name)
			}
		}
		return all
	}
	var tried []rune
	for _, r := range line {
		if r == ' ' || r == '\t' || !unicode.IsSpace(r) && !strings.ContainsRune(zeroWidthSpaces, r) || slices.Contains(tried, r) {
			continue
		}
		tried = append(tried, r)
		meant, _ := shellwords.Split(strings.ReplaceAll(line, string(r), " "), true) // its quotes are as balanced as the line's
		if !slices.Equal(names(meant), names(fields)) {
			return r, true
		}
	}
	return 0, false
}

const zeroWidthSpaces = "\u200b\u2060\ufeff"

// settingFault returns the error for a variable in a host section, such as http_port=80
// under [web].
func settingFault(at value.Place, group, key string) error {
	if group == ungrouped {
		group = all
	}
	return at.Errorf("%s=… is not a valid host name; is a [%s:vars] header missing above it?", key, group)
}

// refuseSettings reports the hosts with an equals sign in their name that have no
// address: such a name cannot be looked up, so the line was meant to set a variable.
func (d *draft) refuseSettings(hosts []Host) {
	if len(d.settings) == 0 {
		return
	}
	for _, h := range hosts {
		if fault := d.settings[h.Name]; fault != nil {
			h.env = d.env
			connect(&h) // errors are reported later, by assemble
			if h.Connection.Kind == SSH && h.Connection.Address == "" {
				d.fault(fault)
			}
		}
	}
}

// configures reports whether an INI file is the configuration of a program, such as
// an inventory script beside it: it has settings, and no hosts.
func configures(data []byte) bool {
	assigned := false
	for _, line := range iniLines(data) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		if section, ok := parseSection(line); ok {
			if section.kind != "hosts" {
				return false
			}
			continue
		}
		if !setting().MatchString(line) || slices.ContainsFunc(strings.Fields(line), value.IsConnectionVariable) {
			return false
		}
		assigned = assigned || strings.Contains(line, "=")
	}
	return assigned // else it may be YAML
}

var setting = lazyregexp.New(`^[\w.-]+\s*(=|:\s)`)

// parseVarsLine parses key = value. The value is always a string. Enclosing quotes and a
// comment after a Python literal are removed; elsewhere, # is an ordinary character.
func parseVarsLine(line string, at value.Place) (string, value.Node, error) {
	key, val, ok := strings.Cut(line, "=")
	key, val = strings.TrimSpace(key), strings.TrimSpace(val)
	if !ok || key == "" {
		return "", value.Node{}, errors.New("group variables must have the form key=value")
	}
	return key, value.TextOrLiteral(val, at), nil
}

// resolve resolves group references and reports undefined groups.
func (d *draft) resolve(references []iniReference) {
	suggest := 10 // each suggestion scans all groups
	for _, r := range references {
		if _, ok := d.groups[r.group]; ok {
			r.resolve()
			continue
		}
		near := ""
		if suggest > 0 {
			suggest--
			near = spelling.Nearest(r.group, d.order)
		}
		d.fault(r.place.Errorf("there is no group %q%s", secret.WithoutValue(r.group), spelling.Suggestion(near)))
	}
}
