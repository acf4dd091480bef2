package file

import (
	"fmt"
	"slices"
	"strings"
)

// Setting is one key of [Settings] and its value.
type Setting struct {
	// Section is the name between the heading's brackets, or the whole line if
	// Settings.Heading is set. Empty means the part before the first heading.
	Section string

	Key    string
	Value  string // written verbatim, so include any quotes; may be empty
	Absent bool   // remove the key; Value must be empty
}

// found says where a setting is in a file.
type found struct {
	set       []int        // lines that set the key
	partly    map[int]bool // those whose value continues on the next line
	perhaps   map[int]bool // those followed only by indented lines that look like settings
	unclear   int          // a line that may be this setting or continue the previous one, or -1
	commented int          // the first comment that holds the key, or -1
	end       int          // index for a new line, or -1 if the section does not exist
}

// find looks for the setting.
func (f form) find(lines []string, w Setting) found {
	r := found{partly: map[int]bool{}, perhaps: map[int]bool{}, unclear: -1, commented: -1, end: -1}
	if w.Section == "" {
		r.end = 0
	}
	belong := f.belong(lines)
	section, headed, last := "", false, -1
	for i, line := range lines {
		name, heading := f.section(line)
		if heading && belong[i] == apart {
			if !headed && r.end == 0 {
				r.end = i
			}
			section, headed = name, true
		}
		if heading && belong[i] == indented && f.sameSection(name, w.Section) {
			r.unclear = i
		}
		if !f.sameSection(section, w.Section) || strings.TrimSpace(line) == "" {
			continue
		}
		a := f.read(line, w.Key)
		ours := f.fold(a.key) == f.fold(w.Key) || a.among(w.Key)
		if belong[i] != apart {
			if belong[i] == indented && a.at >= 0 {
				r.perhaps[last] = true
			} else {
				r.partly[last] = true
			}
			if ours && (belong[i] != joined || f.blank()) && r.unclear < 0 {
				r.unclear = i
			}
			if r.commented >= r.end {
				r.commented = -1 // uncommenting it would split the previous setting
			}
			r.end = i + 1
			continue
		}
		if held, ok := f.uncommented(line); ok {
			if key, _, at := f.split(held, ""); at >= 0 && f.fold(key) == f.fold(w.Key) && r.commented < 0 {
				r.commented = i
			}
			continue
		}
		r.end, last = i+1, i
		if ours {
			r.set = append(r.set, i)
			r.partly[i] = continued(line)
		}
	}
	if w.Section == "" && !headed {
		r.end = len(lines)
	}
	return r
}

// indent returns the indentation of the previous setting in the section, or
// else the next. With less, the next setting would look like a continuation.
func (f form) indent(lines []string, at int) string {
	belong := f.belong(lines)
	white, found := "", false
	for i, line := range lines {
		text := strings.TrimSpace(line)
		if text == "" || belong[i] != apart || strings.ContainsRune(f.comments, rune(text[0])) {
			continue
		}
		_, heading := f.section(line)
		switch {
		case i >= at && (heading || found):
			return white
		case heading:
			white, found = "", false
		default:
			white, found = line[:strings.Index(line, text)], true
		}
	}
	return white
}

// best returns the line to keep among those that set the key: the first correct
// one, or else the first. An exported variable must stay exported.
func (f form) best(lines []string, set []int, w Setting) int {
	rank := func(i int) (n int) {
		a := f.read(lines[i], w.Key)
		exported, correct := a.export != "", a.has(w.Value)
		if c, shared := f.share(lines[i], w); shared {
			exported, correct = c.exported, c.has(w.Value)
		}
		if !exported {
			n += 2
		}
		if !correct {
			n++
		}
		return n
	}
	return slices.MinFunc(set, func(i, j int) int { return rank(i) - rank(j) })
}

// set returns the lines with the setting applied, and warnings if that may
// have removed more than its value, or another line may still set the key.
func (f form) set(old []string, w Setting, uncomment bool) (lines, warnings []string, err error) {
	lines = slices.Clone(old)
	visible := f.visible(lines, w)
	f.shell = f.weigh(visible, w)
	r := f.find(visible, w)
	if len(r.set) > 1 && withoutDocuments(visible)[r.set[0]] != visible[r.set[0]] {
		return nil, nil, fmt.Errorf("lines %d and %d set %s, the first in a here-document; use file.Replace to change them", r.set[0]+1, r.set[1]+1, w.Key)
	}
	keep := -1
	if !w.Absent && len(r.set) > 0 {
		keep = f.best(lines, r.set, w)
	}
	for _, i := range slices.Backward(r.set) {
		a := f.read(lines[i], w.Key)
		c, shared := f.share(lines[i], w)
		correct := a.has(w.Value)
		if shared {
			correct = c.has(w.Value) && c.alone
		}
		if !shared && (i != keep || !correct) && f.doubts(a, w) {
			warnings = append(warnings, fmt.Sprintf("all that follows %s= on line %d counts as its value; if a shell reads the file, that drops other variables or commands, so give them lines of their own", w.Key, i+1))
		}
		switch {
		case r.partly[i], r.perhaps[i] && (i != keep || !correct || a.value == ""):
			return nil, nil, fmt.Errorf("line %d, %q, continues on the next line and cannot be changed safely; join the lines first", i+1, lines[i])
		case i == keep && correct:
		case !shared && startsDocument(lines[i:]):
			return nil, nil, fmt.Errorf("line %d, %q, starts a here-document and cannot be changed safely; use file.Replace", i+1, lines[i])
		case shared && (!c.alone || i != keep && !c.removable):
			return nil, nil, fmt.Errorf("line %d, %q, has other shell commands and cannot be changed safely; give %s a line of its own, or quote its value", i+1, lines[i], w.Key)
		case shared && i == keep:
			lines[i] = c.with(w.Value)
		case shared:
			lines = slices.Replace(lines, i, i+1, c.without()...)
		case a.among(w.Key):
			return nil, nil, fmt.Errorf("line %d, %q, sets several variables and cannot be changed safely; give %s a line of its own", i+1, lines[i], w.Key)
		case i == keep:
			lines[i] = like(lines[i], f.replace(a, w))
		default:
			lines = slices.Delete(lines, i, i+1)
		}
	}
	switch {
	case w.Absent || keep >= 0:
	case uncomment && r.commented >= 0:
		held, _ := f.uncommented(lines[r.commented])
		line := f.commented(f.line(w), w, f.read(held, w.Key).comment)
		lines[r.commented] = like(lines[r.commented], f.indent(visible, r.commented)+line)
	case r.end == len(lines) && f.endsOpen(lines):
		lines = insertAt(lines, r.end, "", f.indent(visible, r.end)+f.line(w))
	case r.end >= 0:
		lines = insertAt(lines, r.end, f.indent(visible, r.end)+f.line(w))
	default:
		if n := len(lines); n > 0 && strings.TrimSpace(lines[n-1]) != "" {
			lines = insertAt(lines, n, "")
		}
		lines = insertAt(lines, len(lines), f.title(w.Section), f.line(w))
	}
	if i := r.unclear; i >= 0 && !slices.Equal(lines, old) {
		return nil, nil, fmt.Errorf("line %d, %q, may continue the previous setting: if it is a separate setting, indent it like that one; otherwise join the two lines", i+1, old[i])
	}
	visible = f.visible(lines, w)
	if w.Absent && !slices.Equal(visible, lines) {
		if left := f.find(lines, w).set; len(left) > 0 {
			warnings = append(warnings, fmt.Sprintf("line %d sets %s in a here-document, and stays; to remove it, use file.Line or file.Replace", left[0]+1, w.Key))
		}
	}
	if i := f.overriding(visible, w); i >= 0 {
		warnings = append(warnings, fmt.Sprintf("line %d may give %s another value; to change it, use file.Line or file.Replace", i+1, w.Key))
	}
	return lines, warnings, nil
}
