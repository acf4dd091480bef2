package redact

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Name is like [Text] for a name that someone has chosen, such as "Password policy". It does not
// guess: only private keys, password hashes and the passwords of URLs are hidden.
func Name(name string) string {
	if !suspect(name) {
		return name
	}
	return hideAll(certain, keys(name, same), secret.Placeholder)
}

// opening starts the item of a loop in a title.
const opening = " (item="

// SplitTitle returns the name of a task, and the rest of its title.
func SplitTitle(title string) (name, item string) {
	name, _, _ = strings.Cut(title, opening)
	return name, title[len(name):]
}

// Title is like [Name] for a task of a playbook. The item of a loop is data.
func Title(title string) string {
	name, item, looped := strings.Cut(title, opening)
	if !looped {
		return Name(title)
	}
	if item, closed := strings.CutSuffix(item, ")"); closed {
		return Name(name) + opening + Text(item) + ")"
	}
	return Name(name) + opening + Text(item)
}

// quoting ends the words after which an error quotes a line of a program's output.
var quoting = lazyregexp.New(`\bstatus \d+$`)

// Message is like [Text] for a sentence, which may quote data after a colon. Its own first words
// are not taken for a setting.
func Message(text string) string {
	if !suspect(text) {
		return text
	}
	first, _, more := strings.Cut(text, "\n")
	line := first
	for at := 0; ; {
		i := strings.Index(line[at:], ": ")
		if i < 0 {
			break
		}
		at += i + len(": ")
		if quoting().MatchString(line[:at-len(": ")]) {
			line = line[:at] + Text(line[at:])
			break
		}
		line = line[:at] + hideAll(assignments, line[at:], secret.Placeholder)
	}
	line = Name(hideAll(inline, line, secret.Placeholder))
	if more {
		line += "\n" + Tail(text, len(first)+1)
	}
	return line
}
