package explain

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// What the text shows unless it is verbose.
const (
	maxTasks    = 3
	maxRepeated = 10  // definitions that an earlier result has shown
	maxValue    = 160 // characters of a value other than the subject's
)

// printer writes an answer for people.
type printer struct {
	out     *bufio.Writer // keeps its error for Flush
	mask    Mask
	verbose bool
	names   []string
	seen    map[*Variable]bool
	listed  map[listing]bool
	met     map[*Definition]bool // those whose listing is in listed
	failing bool                 // the current result is undefined
}

// WriteText writes the answer for people. Unless it is verbose, long values and lists of tasks
// are cut short.
func (a *Answer) WriteText(w io.Writer, mask Mask, verbose bool) error {
	p := printer{out: bufio.NewWriter(w), mask: mask.andKeys(), verbose: verbose, names: a.names, seen: map[*Variable]bool{}, listed: map[listing]bool{}}
	p.met = map[*Definition]bool{}
	groups := a.byValue(verbose)
	for i, alike := range groups {
		if i > 0 {
			p.line(0, "")
		}
		r := slices.MaxFunc(alike, func(a, b *Result) int { return len(a.Tasks) - len(b.Tasks) })
		if len(a.Results) > 1 || a.namesTasks {
			p.tasks(r.Tasks)
		}
		others := -len(r.Tasks)
		for _, r := range alike {
			others += len(r.Tasks)
		}
		if others > 0 {
			p.line(0, fmt.Sprintf("# the same value in %d more, where other details differ; -v shows them", others))
		}
		p.failing = r.Status == Undefined
		p.variable(r.Variable, 0)
	}
	return p.out.Flush()
}

// byValue groups the results that have the same value from the same place. With each set, every
// result is a group.
func (a *Answer) byValue(each bool) (groups [][]*Result) {
	index := map[digest]int{}
	for _, r := range a.Results {
		if i, known := index[r.outcome]; known && !each {
			groups[i] = append(groups[i], r)
		} else {
			index[r.outcome] = len(groups)
			groups = append(groups, []*Result{r})
		}
	}
	return groups
}

// line escapes the characters that could control a terminal. Values may come from a cloud's tags.
func (p *printer) line(depth int, text string) {
	_, _ = p.out.WriteString(strings.Repeat("  ", depth))
	for _, c := range text {
		if c != '\t' && unicode.In(c, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			_, _ = fmt.Fprintf(p.out, `\u%04x`, c)
		} else {
			_, _ = p.out.WriteRune(c)
		}
	}
	_ = p.out.WriteByte('\n')
}

func (p *printer) tasks(tasks []Task) {
	shown := tasks
	if !p.verbose && len(tasks) > maxTasks {
		shown = tasks[:maxTasks-1]
	}
	for _, t := range shown {
		p.line(0, fmt.Sprintf("# %s (%s)", p.mask(t.Name), source(t.Place)))
	}
	if more := len(tasks) - len(shown); more > 0 {
		p.line(0, fmt.Sprintf("# and %d more", more))
	}
}

func (p *printer) variable(v *Variable, depth int) {
	head, block := p.headline(v, depth == 0)
	if depth > 0 {
		head = "uses " + head
	}
	brief := len(v.Definitions) == 1 && v.Definitions[0].Place.File == "" && v.Definitions[0].Value == nil && len(v.Uses) == 0
	switch {
	case brief && v.Status != Known:
	case brief:
		head += " (" + v.Definitions[0].Level + ")"
	case p.seen[v] && len(v.Definitions) > 0:
		head += " (see above)"
	}
	p.line(depth, head)
	for line := range strings.Lines(block) {
		p.line(depth+1, "|"+strings.TrimRight(" "+line, " \n"))
	}
	if brief || p.seen[v] {
		return
	}
	p.seen[v] = true
	p.definitions(v, depth+1)
	for _, used := range v.Uses {
		p.variable(used, depth+1)
	}
}

// headline returns the name with the value, or with why there is none. The subject's own value
// follows as a block if it has several lines, or is long.
func (p *printer) headline(v *Variable, isSubject bool) (head, block string) {
	is := v.Name + ", which"
	if isSubject {
		is = v.Name
	}
	switch {
	case v.isMissing():
		return is + " is undefined" + spelling.Suggestion(p.nearest(v.root)), ""
	case v.Status == Unknown && isSubject:
		return is + " is known only in a run: " + p.mask(v.why()), ""
	case v.Status == Unknown:
		return is + " depends on " + p.mask(v.Reason), ""
	case v.Status == Undefined:
		return strings.TrimSuffix(is+" is undefined: "+p.mask(v.Reason), ": "), ""
	case v.Status == Failed:
		return is + " cannot be evaluated: " + p.mask(v.Reason), ""
	}
	plain := p.mask.shown(v)
	if text, ok := plain.(string); ok && isSubject && strings.Contains(text, "\n") {
		return v.Name + " =", text
	}
	if line := encode(plain, ""); isSubject && (len(line) <= maxValue || v.Value.Kind < value.List) {
		return v.Name + " = " + line, ""
	} else if isSubject {
		return v.Name + " =", encode(plain, "  ")
	}
	return v.Name + " = " + p.short(plain), ""
}

// nearest returns the name that an undefined one is a typo for, or "". One that other tasks have is no
// typo. Unless the result fails, it is probably an optional setting, so the name must be very close.
func (p *printer) nearest(name string) string {
	switch {
	case slices.Contains(p.names, name), len(name) < 5 && !p.failing:
		return ""
	case p.failing:
		return spelling.Nearest(name, p.names)
	}
	similar := slices.DeleteFunc(slices.Clone(p.names), func(other string) bool { return max(len(other)-len(name), len(name)-len(other)) > 1 })
	if near := spelling.Nearest(name, similar); spelling.Distance(name, near) == 1 {
		return near
	}
	return ""
}

// listing identifies a line about a definition.
type listing struct {
	name, level string
	place       value.Place
	counts      bool
}

// toList returns how many definitions to print. It leaves out a long rest that has been printed before,
// since many tasks that set one variable would each repeat all earlier ones.
func (p *printer) toList(v *Variable) int {
	count := 0
	for i, d := range v.Definitions {
		if p.met[d] {
			continue
		}
		p.met[d] = true
		if key := (listing{v.Name, d.Level, d.Place, d.Counts}); !p.listed[key] {
			p.listed[key] = true
			count = i + 1
		}
	}
	if p.verbose || len(v.Definitions)-count <= maxRepeated {
		return len(v.Definitions)
	}
	return max(count, 2)
}

func (p *printer) definitions(v *Variable, depth int) {
	doubted, count := false, p.toList(v)
	for i, d := range v.Definitions {
		if i == count {
			p.line(depth, fmt.Sprintf("and %d more, as above", len(v.Definitions)-count))
			break
		}
		verb := "overrides"
		switch {
		case !d.Counts:
		case i > 0 && d.Level == templateLevel:
			verb = "and from"
		case len(d.Doubts) > 0:
			verb, doubted = "perhaps from", true
		case doubted:
			verb, doubted = "otherwise from", false
		case i > 0:
			verb = "merged with"
		default:
			verb = "from"
		}
		text := verb + " " + d.Level
		if at := source(d.Place); at != "" {
			text = fmt.Sprintf("%s %s (%s)", verb, at, d.Level)
		}
		if d.Value != nil {
			written := p.mask.plain(*d.Value, v.secret || d.hidden)
			if i > 0 || v.Status != Known || d.Value.HasTemplate() || encode(written, "") != encode(p.mask.plain(v.Value, v.secret), "") {
				text += ": " + p.short(written)
			}
		}
		p.line(depth, text)
		for _, doubt := range d.Doubts {
			if d.Counts || p.verbose {
				p.line(depth+1, fmt.Sprintf("if %s (%s)", p.mask(doubt.Text), source(doubt.Place)))
			}
		}
	}
}

// short returns a value on one line, which may be cut. It has been masked, so no part of a secret shows.
func (p *printer) short(plain any) string {
	line := []rune(encode(plain, ""))
	if !p.verbose && len(line) > maxValue {
		return string(line[:maxValue]) + "…"
	}
	return string(line)
}

// encode returns a value as JSON, on several lines only if there is an indent.
func encode(plain any, indent string) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", cmp.Or(indent, " "))
	_ = e.Encode(plain) // cannot fail for the result of Plain
	if indent != "" {
		return b.String()
	}
	var line strings.Builder
	for part := range strings.Lines(b.String()) {
		part = strings.TrimSpace(part)
		if strings.HasSuffix(part, ",") {
			part += " "
		}
		line.WriteString(part)
	}
	return line.String()
}

// why returns the reason as a clause, or "".
func (v *Variable) why() string {
	if v.Status == Unknown {
		return "it depends on " + v.Reason
	}
	return v.Reason
}

// source returns a place, relative to the working directory if it is below that.
func source(at value.Place) string {
	if rel, err := filepath.Rel(paths.Abs("."), at.File); err == nil && filepath.IsLocal(rel) {
		at.File = rel
	}
	return at.String()
}
