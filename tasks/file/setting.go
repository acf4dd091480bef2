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
		if heading && belong[i] == indented && f.fold(name) == f.fold(w.Section) {
			r.unclear = i
		}
		if f.fold(section) != f.fold(w.Section) || strings.TrimSpace(line) == "" {
			continue
		}
		key, _, at := f.split(line, w.Key)
		ours := f.fold(key) == f.fold(w.Key)
		if belong[i] != apart {
			if belong[i] == indented && at >= 0 {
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

// set returns the lines with the setting applied.
func (f form) set(old []string, w Setting, uncomment bool) ([]string, error) {
	lines := slices.Clone(old)
	r := f.find(lines, w)
	keep := -1
	if !w.Absent && len(r.set) > 0 {
		keep = r.set[0]
		if i := slices.IndexFunc(r.set, func(i int) bool { _, v, _ := f.split(lines[i], w.Key); return v == w.Value }); i >= 0 {
			keep = r.set[i]
		}
	}
	for _, i := range slices.Backward(r.set) {
		_, value, _ := f.split(lines[i], w.Key)
		switch {
		case r.partly[i], r.perhaps[i] && (i != keep || value != w.Value || value == ""):
			return nil, fmt.Errorf("line %d, %q, continues on the next line and cannot be changed safely; join the lines first", i+1, lines[i])
		case i == keep && value == w.Value:
		case i == keep:
			lines[i] = like(lines[i], f.replace(lines[i], w.Key, w.Value))
		default:
			lines = slices.Delete(lines, i, i+1)
		}
	}
	switch {
	case w.Absent || keep >= 0:
	case uncomment && r.commented >= 0:
		lines[r.commented] = like(lines[r.commented], f.indent(lines, r.commented)+f.line(w))
	case r.end >= 0:
		lines = insertAt(lines, r.end, f.indent(lines, r.end)+f.line(w))
	default:
		if n := len(lines); n > 0 && strings.TrimSpace(lines[n-1]) != "" {
			lines = insertAt(lines, n, "")
		}
		lines = insertAt(lines, len(lines), f.title(w.Section), f.line(w))
	}
	if i := r.unclear; i >= 0 && !slices.Equal(lines, old) {
		return nil, fmt.Errorf("line %d, %q, may continue the previous setting: if it is a separate setting, indent it like that one; otherwise join the two lines", i+1, old[i])
	}
	return lines, nil
}
