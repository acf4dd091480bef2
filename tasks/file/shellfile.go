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
	several := func(line string) bool {
		commands := shellCommands(line)
		for i, c := range commands {
			for j, word := range c.words {
				if i+j > 0 && capitals().MatchString(word.text) || c.end == "&&" || c.end == "||" {
					return true
				}
			}
		}
		return false
	}
	return f.shell != ruledOut && capitals().MatchString(a.code) && several(a.code+a.comment) && !several(f.line(w)) && (w.Absent || several(a.code))
}

// sharedLine is a line of shell that has more than the assignment of a key.
type sharedLine struct {
	line     string
	name     string
	commands []shellCommand
	in       int       // the command with the assignment
	word     shellWord // the assignment

	exported    bool
	conditional bool // it may not be carried out
	alone       bool // it sets the variable for the shell, and nothing else on the line does
	removable   bool // no other command depends on its status
}

// share finds the assignment of a key among other things on a line of shell.
func (f form) share(line string, w Setting) (s sharedLine, ok bool) {
	own := shellCommands(variableOf(w.Key) + "=" + w.Value)
	if f.shell < likely || len(own) != 1 || len(own[0].words) != 1 {
		return s, false
	}
	s = sharedLine{line: line, name: variableOf(w.Key), commands: shellCommands(line)}
	if f.shell == likely && !onlyVariables(s.commands) || slices.ContainsFunc(s.commands, shellCommand.unquoted) {
		return s, false
	}
	times, others, inCompound := 0, 0, false
	for i, c := range s.commands {
		inCompound = inCompound || c.compound
		s.exported = s.exported || c.exports(s.name)
		assignments, program := c.assignments()
		others += len(c.words)
		for j, word := range assignments {
			first := i == 0 && j == 0 && !c.compound
			if !strings.HasPrefix(word.text, s.name+"=") || program && !first || s.name != w.Key && !c.declares() {
				continue
			}
			times++
			others--
			if times > 1 {
				continue
			}
			if !first && refersTo(line[:word.after()], s.name) {
				return s, false // a default or an addition, which leaves the setting in force
			}
			s.in, s.word = i, word
			s.conditional = inCompound || i > 0 && s.commands[i-1].end != ";"
			s.removable = c.end == "" || c.end == ";"
			s.alone = !program && (s.removable || c.end == "&&" || c.end == "||")
		}
	}
	s.alone = s.alone && times == 1
	onlyExport := len(s.commands) == 1 && s.commands[0].declares() // see [assignment.among]
	hidden := times > 1 && f.read(line, w.Key).comment != ""       // the second may pass for a comment
	return s, times > 0 && (others > 0 || hidden) && !onlyExport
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
		case i == s.in && len(words) > 1:
			from, to = s.word.at, s.word.after()
			if s.word == words[len(words)-1] {
				from = len(strings.TrimRight(line[:from], " \t"))
			} else {
				to += len(text.Indent(line[to:]))
			}
		case i != s.in && !(bare && plain):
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
