package file

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// evidence says how sure it is that a shell reads a settings file.
type evidence int

const (
	ruledOut evidence = iota
	possible
	likely // but systemd and the readers of .env files take a whole line as one value
	certain
)

var (
	shellPath   = lazyregexp.New(`\.(sh|bash|ksh|zsh)$|/\.?(profile|bash_profile|bash_login|bashrc|bash\.bashrc|kshrc|zshrc|zshenv|zprofile|envrc)$|/rc\.(conf|local)$`)
	shellFolder = lazyregexp.New(`/etc/(default|sysconfig|conf\.d)/`)
	otherPath   = lazyregexp.New(`/systemd/|/etc/environment$|/environment\.d/|\.(properties|mk)$|/(GNUm|M|m)akefile$`)

	shebang     = lazyregexp.New(`^#!.*[/ ](a|ba|da|k|z)?sh\b`)
	shellTest   = lazyregexp.New(`^\s*\[\[?\s.*\s\]\]?\s*(&&|\|\||;)`)
	shellSyntax = lazyregexp.New(`^(if\s.*;\s*then\b|(for|while)\s.*;\s*do\b|case\s.*\sin\s*$|(fi|esac)\s*$|(\.|source)\s+["/$~][^=]*$|test\s[^=].*(&&|\|\|))`)
	otherSyntax = lazyregexp.New(`^(\[[^\]]+\]\s*([#;].*)?$|[\w.-]+\s+[:?+]?=)`)
	capitals    = lazyregexp.New(`^[A-Z_][A-Z0-9_]*=`)
)

// shell returns the evidence of the options and the path.
func (s Settings) shell() evidence {
	switch p := path.Clean(s.Path); {
	case s.Separator != "" && s.Separator != "=", s.Heading != "", s.IgnoreCase, s.NoTrailingComments:
		return ruledOut
	case shellPath().MatchString(p):
		return certain
	case otherPath().MatchString(p):
		return ruledOut
	case shellFolder().MatchString(p):
		return likely
	}
	return possible
}

// weigh adds the evidence of the setting and of the file's lines.
func (f form) weigh(lines []string, w Setting) evidence {
	name := variableOf(w.Key)
	switch {
	case f.shell == ruledOut || w.Section != "" || !shellVariable().MatchString(name):
		return ruledOut
	case f.shell == certain || len(lines) > 0 && shebang().MatchString(lines[0]):
		return certain
	}
	sure := f.shell
	for i, b := range f.belong(lines) {
		line := lines[i]
		if b != apart || text.Indent(line) != "" || strings.IndexAny(line, f.comments) == 0 {
			continue
		}
		if otherSyntax().MatchString(line) && !shellTest().MatchString(line) {
			return ruledOut
		}
		commands := shellCommands(line)
		switch {
		case shellTest().MatchString(line), shellSyntax().MatchString(line),
			slices.ContainsFunc(commands, func(c shellCommand) bool { return c.exports(name) }):
			sure = certain
		case len(commands) > 0 && commands[0].declares():
			sure = max(sure, likely)
		}
	}
	return sure
}

// visible returns the lines in which to look for a setting. Those of here-documents
// are text for another program, and only count for a key that nothing else sets.
func (f form) visible(lines []string, w Setting) []string {
	if f.shell == ruledOut || w.Section != "" {
		return lines
	}
	outside := withoutDocuments(lines)
	if !w.Absent && len(f.find(outside, w).set) == 0 && len(f.find(lines, w).set) > 0 {
		return lines
	}
	return outside
}

// variableOf returns a key without its "export".
func variableOf(key string) string {
	export, _ := text.CutExport(key + "=")
	return key[len(export):]
}

// refersTo reports whether a line of shell reads the variable.
func refersTo(line, key string) bool {
	return slices.ContainsFunc(variableUse().FindAllStringSubmatch(line, -1), func(m []string) bool { return m[1] == variableOf(key) })
}

var variableUse = lazyregexp.New(`\$\{?(\w+)`)

// doubts reports whether a line that counts as one value looks like several
// variables or commands, and the new value does not.
func (f form) doubts(a assignment, w Setting) bool {
	if f.shell == ruledOut {
		return false
	}
	if setsAnother(a.code, variableOf(w.Key)) && !strings.Contains(w.Value, ";") {
		return true
	}
	if !capitals().MatchString(a.code) || looksLikeSeveral(f.line(w)) {
		return false
	}
	dropsComment := w.Absent // what follows " ;" may be more commands
	return looksLikeSeveral(a.code+a.comment) && (dropsComment || looksLikeSeveral(a.code))
}

// setsAnother reports whether a line has nothing but assignments, as in
// "a=1; b=2", and one after a ";" is not for name.
func setsAnother(line, name string) bool {
	another := false
	for i, c := range shellCommands(line) {
		words, program := c.assignments()
		if program || c.end != "" && c.end != ";" {
			return false
		}
		another = another || i > 0 && !strings.HasPrefix(words[0].text+"=", name+"=")
	}
	return another
}

// looksLikeSeveral reports whether a line has "&&", "||" or a further variable
// in capitals.
func looksLikeSeveral(line string) bool {
	for i, c := range shellCommands(line) {
		if c.end == "&&" || c.end == "||" {
			return true
		}
		further := c.words
		if i == 0 {
			further = further[1:]
		}
		if slices.ContainsFunc(further, func(w shellWord) bool { return capitals().MatchString(w.text) }) {
			return true
		}
	}
	return false
}

// overriding returns a line of a shell file that may set the key after the
// setting, or -1. It is never edited, since it may be in a block or a
// here-document. One that reads the variable builds on the setting.
func (f form) overriding(lines []string, w Setting) int {
	if f.shell != certain {
		return -1
	}
	from := 0
	if set := f.find(lines, w).set; len(set) > 0 {
		from = set[0] + 1
	}
	name := variableOf(w.Key)
	sets := func(c shellCommand) bool {
		words, program := c.assignments()
		return !program && slices.ContainsFunc(words, func(word shellWord) bool {
			value, assigns := strings.CutPrefix(word.text, name+"=")
			return assigns && (w.Absent || value != w.Value)
		})
	}
	for i := from; i < len(lines); i++ {
		if slices.ContainsFunc(shellCommands(lines[i]), sets) && !refersTo(lines[i], w.Key) {
			return i
		}
	}
	return -1
}

// sharedLine is a line of shell that starts with the assignment of a key, and
// has more than that.
type sharedLine struct {
	line     string
	name     string
	commands []shellCommand
	word     shellWord // the assignment

	exported  bool
	alone     bool // it sets the variable for the shell, and nothing else on the line does
	removable bool // the rest of the line means the same without it
}

// share splits a line into its commands. It reports false unless that is a
// [sharedLine] of the setting.
func (f form) share(line string, w Setting) (s sharedLine, ok bool) {
	own := shellCommands(variableOf(w.Key) + "=" + w.Value)
	if f.shell < likely || len(own) != 1 || len(own[0].words) != 1 {
		return s, false
	}
	s = sharedLine{line: line, name: variableOf(w.Key), commands: shellCommands(line)}
	if len(s.commands) == 0 || f.shell == likely && !onlyVariables(s.commands) || slices.ContainsFunc(s.commands, shellCommand.unquoted) {
		return s, false
	}
	onlyLacksQuotes := len(s.commands) == 1 && !w.Absent && f.read(line, w.Key).value == strings.Trim(w.Value, `"'`)
	if onlyLacksQuotes {
		return s, false
	}
	isOwn := func(word shellWord) bool { return strings.HasPrefix(word.text, s.name+"=") }
	first := s.commands[0]
	assignments, program := first.assignments()
	onlyExport := len(s.commands) == 1 && first.declares() // see [assignment.among]
	if len(assignments) == 0 || !isOwn(assignments[0]) || onlyExport {
		return s, false
	}
	times, others := 0, 0
	for _, c := range s.commands {
		s.exported = s.exported || c.exports(s.name)
		for _, word := range c.words {
			if isOwn(word) {
				times++
			} else {
				others++
			}
		}
	}
	s.word = assignments[0]
	precedesTest := len(s.commands) > 1 && strings.HasPrefix(s.commands[1].words[0].text, "[") // which would pass for a heading
	s.removable = first.end == "" || first.end == ";" && !precedesTest
	s.alone = !program && times == 1 && slices.Contains([]string{"", ";", "&&", "||"}, first.end)
	hidden := times > 1 && f.read(line, w.Key).comment != "" // the second may pass for a comment
	return s, others > 0 || hidden
}

// onlyVariables reports whether commands only set variables in capitals, to
// values that are not options or lists of assignments themselves.
func onlyVariables(commands []shellCommand) bool {
	for _, c := range commands {
		words, program := c.assignments()
		if program || c.compound || c.end != "" && c.end != ";" {
			return false
		}
		for _, word := range words {
			if !capitals().MatchString(word.text) || listValue().MatchString(word.text) {
				return false
			}
		}
	}
	return true
}

var listValue = lazyregexp.New(`^\w+=(--?[A-Za-z]|[^"'$]*=)`)

func (s sharedLine) has(value string) bool { return s.with(value) == s.line }

// with returns the line with another value. A comment after that value would
// hide the rest of the line, so it is left out.
func (s sharedLine) with(value string) string {
	word := shellCommands(s.name + "=" + value)[0].words[0]
	return s.line[:s.word.at] + word.text + s.line[s.word.after():]
}

// without returns the line without the assignment and its export, or no line if
// nothing else is left.
func (s sharedLine) without() []string {
	line, left := s.line, len(s.commands)
	last := s.commands[left-1]
	tail := last.words[len(last.words)-1].after()
	for i, c := range slices.Backward(s.commands) {
		bare := len(c.words) == 2 && c.declares() && c.words[1].text == s.name
		plain := !c.compound && (c.end == "" || c.end == ";") && (i == 0 || s.commands[i-1].end == ";")
		from, to := c.words[0].at, c.words[len(c.words)-1].after()
		switch words, _ := c.assignments(); {
		case i == 0 && len(words) > 1:
			from, to = s.word.at, s.word.after()
			if s.word == words[len(words)-1] {
				from = len(strings.TrimRight(line[:from], " \t"))
			} else {
				to += len(text.Indent(line[to:]))
			}
		case i > 0 && !(bare && plain):
			continue
		case left == 1:
			return nil
		case to == tail:
			left--
			from = len(strings.TrimRight(line[:from], " \t;"))
			tail = from
		default:
			left--
			to = len(line) - len(strings.TrimLeft(line[to:], " \t;"))
		}
		line = line[:from] + line[to:]
	}
	return []string{line}
}
