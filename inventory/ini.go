package inventory

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/input"
)

// iniSection is the section of an INI file that is being read.
type iniSection struct {
	group string
	kind  string // "hosts", "vars" or "children"
}

// iniReference refers to a group that must be defined by the end of the file.
type iniReference struct {
	place   place
	group   string
	resolve func()
}

// readINI reads an inventory in Ansible's INI format.
func (d *draft) readINI(data []byte, at place) {
	section := iniSection{ungrouped, "hosts"}
	var references []iniReference
	headers := map[string][]int{} // the lines of each new group's sections, up to the one that declares it
	for i, line := range iniLines(data) {
		at := at
		at.line = i + 1
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		if !utf8.ValidString(line) && !utf8.ValidString(withoutComment(line)) {
			d.fault(at.faultf("%w", errEncoding))
			continue
		}
		if next, ok := parseSection(line); ok {
			next.group = d.groupName(next.group)
			section = next
			if d.groups[next.group] == nil {
				headers[next.group] = append(headers[next.group], at.line)
				d.seen.groups = append(d.seen.groups, next.group)
			}
			if err := section.check(); err != nil {
				d.fault(at.faultf("%w", err))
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
				d.fault(at.faultf("%w", err))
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

// withoutComment cuts a line at the first thing that may begin a comment.
func withoutComment(line string) string {
	line, _, _ = strings.Cut(line, " #")
	return line
}

// parseSection reports whether the line is a section, which an address such as
// [::1]:22 is not.
func parseSection(line string) (iniSection, bool) {
	head, comment, _ := strings.Cut(line, "]")
	comment = strings.TrimSpace(comment)
	if line[0] != '[' || head == line || comment != "" && comment[0] != '#' && comment[0] != ';' {
		return iniSection{}, false
	}
	if _, ok := bracketedAddress(head + "]"); ok {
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
		return fmt.Errorf("section [%s:%s] has an unknown kind%s", s.group, s.kind, suggestion(nearest(s.kind, sections)))
	}
	if strings.ContainsAny(s.group, " \t") { // a YAML file may have such groups, as with Ansible
		return fmt.Errorf("%q is not a valid group name", s.group)
	}
	return checkGroupName(s.group)
}

// checkGroupName rejects invalid names. It allows spaces, colons and brackets, because
// scripts derive group names from tags.
func checkGroupName(name string) error {
	if name == "" || strings.ContainsFunc(name, unicode.IsControl) {
		return fmt.Errorf("%q is not a valid group name", name)
	}
	return nil
}

// readHostLine reads a host or a range of hosts, and its variables.
func (d *draft) readHostLine(group, line string, at place) {
	fields, err := words(line, true)
	if err != nil {
		d.fault(at.faultf("%w", err))
		return
	}
	if len(fields) == 0 {
		return
	}
	key, _, assigned := strings.Cut(fields[0], "=")
	if assigned && isOurs(key) || len(fields) > 1 && strings.HasPrefix(fields[1], "=") {
		d.fault(at.settingFault(group, key))
		return
	}
	names := d.addHosts(group, fields[0], at)
	if assigned && len(names) > 0 {
		d.settings[names[0]] = errors.Join(d.settings[names[0]], at.settingFault(group, key))
	}
	for _, field := range fields[1:] {
		key, value, ok := strings.Cut(field, "=")
		if !ok || key == "" {
			// The word is not shown: it may be part of a password with a space.
			d.fault(at.faultf("host variables must have the form key=value; quote values that contain spaces"))
			continue
		}
		parsed, err := parseLiteral(value, at)
		if err != nil {
			d.fault(at.faultf("%s: %w", key, err))
			continue
		}
		for _, name := range names {
			d.setHost(name, key, parsed)
		}
	}
}

// settingFault returns the error for a variable in a host section, such as http_port=80
// under [web].
func (p place) settingFault(group, key string) error {
	if group == ungrouped {
		group = all
	}
	return p.faultf("%s=… is not a valid host name; is a [%s:vars] header missing above it?", key, group)
}

// refuseSettings reports the hosts with an equals sign in their name that have no
// address: such a name cannot be looked up, so the line was meant to set a variable.
func (d *draft) refuseSettings(hosts []Host) {
	if len(d.settings) == 0 {
		return
	}
	for _, h := range hosts {
		if fault := d.settings[h.Name]; fault != nil {
			h.secrets = d.secrets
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
		if !setting.MatchString(line) || slices.ContainsFunc(strings.Fields(line), isOurs) {
			return false
		}
		assigned = assigned || strings.Contains(line, "=")
	}
	return assigned // else it may be YAML
}

var setting = regexp.MustCompile(`^[\w.-]+\s*(=|:\s)`)

// isOurs reports whether a variable has the prefix of a connection variable.
func isOurs(name string) bool {
	return strings.HasPrefix(name, "ansible_") || strings.HasPrefix(name, "hrun_")
}

// parseVarsLine parses key = value. The value is always a string. Enclosing quotes and a
// comment after a Python literal are removed; elsewhere, # is an ordinary character.
func parseVarsLine(line string, at place) (string, node, error) {
	key, value, ok := strings.Cut(line, "=")
	key, value = strings.TrimSpace(key), strings.TrimSpace(value)
	if !ok || key == "" {
		return "", node{}, errors.New("group variables must have the form key=value")
	}
	r := literalReader{rest: value, at: at}
	if read, ok := r.all(); ok {
		if read.kind == text {
			return key, read, nil
		}
		value = strings.TrimSpace(strings.TrimSuffix(value, r.rest))
		return key, node{place: at, kind: text, form: pythonText, text: value}, nil
	}
	return key, node{place: at, kind: text, text: value}, nil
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
			near = nearest(r.group, d.order)
		}
		d.fault(r.place.faultf("there is no group %q%s", r.group, suggestion(near)))
	}
}
