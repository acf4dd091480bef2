// Package sh builds POSIX shell source whose every argument is quoted.
//
// A [Script] is source text. Build one with [Cmd], [Lines], [Feed] and
// [Accept], or convert a string constant; a string that was assembled from
// values must pass through [Quote] first.
package sh

import (
	"encoding/base64"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Script is POSIX sh source. The zero Script does nothing.
type Script string

// Quote returns s as one shell word. A NUL byte cannot be part of a word; use
// [Feed] for data that may hold one.
func Quote(s string) string {
	if s != "" && strings.IndexFunc(s, special) < 0 {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// special reports whether r needs quoting. The safe set is deliberately small:
// none of its characters is special in any shell, at any position.
func special(r rune) bool {
	switch {
	case 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z', '0' <= r && r <= '9':
		return false
	}
	return !strings.ContainsRune("/._-+:,@", r)
}

// Word is [Quote] as a Script, for use in concatenations.
func Word(s string) Script { return Script(Quote(s)) }

// Cmd returns the script that runs name with args, each as one word.
func Cmd(name string, args ...string) Script {
	var b strings.Builder
	b.WriteString(Quote(name))
	for _, a := range args {
		b.WriteByte(' ')
		b.WriteString(Quote(a))
	}
	return Script(b.String())
}

// Lines joins scripts so that they run in order and stop at the first failure,
// with its status. It skips empty scripts. A script with several commands or a
// trailing operator must be wrapped in [Group] first.
func Lines(s ...Script) Script {
	parts := make([]string, 0, len(s))
	for _, p := range s {
		if p != "" {
			parts = append(parts, string(p))
		}
	}
	return Script(strings.Join(parts, " &&\n"))
}

// Group returns s as one compound command, run in the current shell.
func Group(s Script) Script { return "{ " + s + "\n}" }

// Subshell wraps s in a subshell, so that it can exit without ending the
// enclosing script.
func Subshell(s Script) Script { return "( " + s + "\n)" }

// Feed returns a script that runs s with data on its standard input. Text is
// embedded verbatim to keep the script readable; binary data is base64-encoded.
// The exit status is that of s.
func Feed(data []byte, s Script) Script {
	if utf8.Valid(data) && !strings.ContainsRune(string(data), 0) {
		return Script("printf %s "+quoteAll(string(data))+" | ") + Group(s)
	}
	return Script("printf %s "+base64.StdEncoding.EncodeToString(data)+" | base64 -d | ") + Group(s)
}

// quoteAll always quotes, so that all bodies look alike.
func quoteAll(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// Accept wraps s in a compound command that treats the given exit statuses as
// success. Any other status is still a failure, so that a probe never mistakes
// an error for "absent".
func Accept(s Script, statuses ...int) Script {
	words := make([]string, len(statuses))
	for i, n := range statuses {
		words[i] = strconv.Itoa(n)
	}
	return Group(Group(s) + "; rc=$?; case $rc in " + Script(strings.Join(words, "|")) + ") ;; *) (exit $rc) ;; esac")
}
