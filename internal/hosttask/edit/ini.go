package edit

import (
	"cmp"
	"slices"
	"strings"
)

// INI is the editor of ini_file.
type INI struct {
	Section string    // empty means the lines before the first section
	Having  []Setting // choose among sections of the same name
	Option  string    // empty means the whole section
	Values  []string
	Absent  bool

	Exclusive    bool // the option has no other values
	Tight        bool // write no spaces around "="
	IgnoreSpaces bool // keep a line that differs only in them
	Bare         bool // an option may have no value
	Inactive     bool // reuse lines that are commented out
}

// Setting is an option with its values. Without any, only the option counts.
type Setting struct {
	Option string
	Values []string
}

func (x INI) String() string { return strings.TrimSpace("[" + x.Section + "] " + x.Option) }

const blanks = " \t"

// assignment reports whether a line sets an option, and whether it is commented out.
func assignment(line, option string) (value string, inactive, ok bool) {
	line = strings.TrimLeft(strings.TrimSuffix(line, "\n"), blanks)
	if !strings.HasPrefix(line, option) && line != "" && strings.Contains("#;", line[:1]) {
		line, inactive = strings.TrimLeft(line[1:], blanks), true
	}
	rest, ok := strings.CutPrefix(line, option)
	rest = strings.TrimLeft(rest, blanks)
	value, assigned := strings.CutPrefix(rest, "=")
	return strings.TrimLeft(value, blanks), inactive, ok && (assigned || rest == "")
}

func (x INI) format(option, value string) string {
	if x.Tight {
		return option + "=" + value + "\n"
	}
	return option + " = " + value + "\n"
}

// Edit implements [Editor]. Like Ansible, it drops a byte-order mark and converts line
// endings if it changes anything, and starts a new file with an empty line.
func (x INI) Edit(old string) (Result, error) {
	text := cmp.Or(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(old, "\ufeff")), "\n")
	lines := linesOf(terminated(text))
	var distinct []string
	for _, v := range x.Values {
		if !slices.Contains(distinct, v) {
			distinct = append(distinct, v)
		}
	}
	x.Values = distinct
	var msg string
	switch start, end, found := x.section(lines); {
	case found && x.Absent && x.Option == "":
		if x.Section != "" {
			start--
		}
		lines, msg = slices.Delete(lines, start, end), "section removed"
	case found && x.Absent:
		lines, msg = slices.Replace(lines, start, end, x.remove(slices.Clone(lines[start:end]))...), "option changed"
	case found && x.Option != "":
		var body []string
		body, msg = x.set(slices.Clone(lines[start:end]))
		lines = slices.Replace(lines, start, end, body...)
	case !found && !x.Absent:
		var added []string
		added, msg = x.create()
		lines = append(lines, added...)
	}
	switch edited := join(lines); edited {
	case text:
		return Result{Text: old, Msg: "OK"}, nil
	case terminated(text):
		return Result{Text: edited, Msg: "OK"}, nil
	default:
		return Result{Text: edited, Msg: msg}, nil
	}
}

// section returns the range of the section's lines, without its heading.
func (x INI) section(lines []string) (start, end int, found bool) {
	for inside := x.Section == ""; end <= len(lines); end++ {
		if end < len(lines) && !strings.HasPrefix(lines[end], "[") {
			continue
		}
		if inside && x.qualifies(lines[start:end]) {
			return start, end, true
		}
		if end < len(lines) {
			rest, named := strings.CutPrefix(strings.TrimSpace(lines[end][1:]), strings.TrimSpace(x.Section))
			start, inside = end+1, x.Section != "" && named && strings.HasPrefix(strings.TrimSpace(rest), "]")
		}
	}
	return 0, 0, false
}

func (x INI) qualifies(body []string) bool {
	return !slices.ContainsFunc(x.Having, func(s Setting) bool {
		return !slices.ContainsFunc(body, func(line string) bool {
			value, _, ok := assignment(line, s.Option)
			return ok && (len(s.Values) == 0 || slices.Contains(s.Values, value))
		})
	})
}

func (x INI) remove(body []string) []string {
	return slices.DeleteFunc(body, func(line string) bool {
		value, inactive, ok := assignment(line, x.Option)
		return ok && !inactive && (x.Exclusive || slices.Contains(x.Values, value))
	})
}

// set first keeps the lines that have a wanted value. If the option is exclusive, its other
// lines get the remaining values or are removed. What is left goes after the last setting.
func (x INI) set(body []string) (_ []string, msg string) {
	left, bare := slices.Clone(x.Values), false
	update := func(i int, value, line string) {
		if was, inactive, _ := assignment(body[i], x.Option); !x.IgnoreSpaces || inactive || was != value {
			body[i] = line
		}
	}
	var others []int
	for i, line := range body {
		switch value, inactive, ok := assignment(line, x.Option); {
		case !ok || inactive && !x.Inactive, bare && len(left) == 0:
		case x.Bare && (len(left) == 0 || value == "" && slices.Contains(left, "")):
			update(i, "", x.Option+"\n")
			left, bare = slices.DeleteFunc(left, func(v string) bool { return v == "" }), true
		case slices.Contains(left, value):
			update(i, value, x.format(x.Option, value))
			left = slices.DeleteFunc(left, func(v string) bool { return v == value })
		default:
			others = append(others, i)
		}
	}
	for _, i := range others {
		switch {
		case !x.Exclusive || x.Bare:
		case len(left) > 0:
			update(i, left[0], x.format(x.Option, left[0]))
			left = left[1:]
		default:
			body[i] = ""
		}
	}
	var added []string
	for _, value := range left {
		added = append(added, x.format(x.Option, value))
	}
	if len(x.Values) == 0 && !bare {
		added = []string{x.Option + "\n"}
	}
	if len(added) == 0 {
		return body, "option changed"
	}
	at := len(body)
	for at > 0 && comment(body[at-1]) {
		at--
	}
	return slices.Insert(body, at, added...), "option added"
}

// comment reports whether a line is blank or a comment.
func comment(line string) bool {
	line = strings.TrimLeft(line, blanks)
	return line == "" || strings.Contains("#;\n", line[:1])
}

// create returns the lines of a new section.
func (x INI) create() (lines []string, msg string) {
	lines = []string{"[" + x.Section + "]\n"}
	add := func(option string, values []string) {
		for _, value := range values {
			lines = append(lines, x.format(option, value))
		}
		if len(values) == 0 && x.Bare {
			lines = append(lines, option+"\n")
		}
	}
	values := slices.Clone(x.Values)
	for _, s := range x.Having {
		if s.Option != x.Option {
			add(s.Option, s.Values)
		} else if !x.Exclusive {
			values = append(values, slices.DeleteFunc(slices.Clone(s.Values), func(v string) bool { return slices.Contains(values, v) })...)
		}
	}
	if x.Option == "" {
		return lines, "only section added"
	}
	add(x.Option, values)
	return lines, "section and option added"
}
