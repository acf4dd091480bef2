// Package sourceline finds the line of a file that an error of YAML or of a template is about.
//
// It reads the line from disk, so it never sees decrypted text. A line that is broken cannot be
// masked reliably, so one that may hold a secret is not quoted at all.
package sourceline

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/errpos"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

const (
	maxFile = 4 << 20 // bytes
	maxLine = 500
)

// Of returns the line of an error that package errpos has marked, and its position as FILE:LINE. Both are empty if there is
// none that is safe to show. The caller still has to look for the secrets that it knows.
func Of(err error) (source, text string) {
	file, n, within := errpos.Position(err)
	lines := read(file)
	if n < 1 || n > len(lines) {
		return "", ""
	}
	switch style := blockHeader().FindStringSubmatch(lines[n-1]); {
	case style != nil && style[1] == "|":
		n += within
	case style != nil, within > 1: // the value's lines are not those of the file
		return "", ""
	}
	if n > len(lines) || len(lines[n-1]) > maxLine || strings.TrimSpace(lines[n-1]) == "" || mayBeSecret(lines[:n]) || underNoLog(lines, n-1) {
		return "", ""
	}
	return fmt.Sprintf("%s:%d", file, n), strings.TrimRight(lines[n-1], "\r")
}

func read(file string) []string {
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() > maxFile || isSecretName(name) {
		return nil
	}
	content, err := os.ReadFile(file)
	if err != nil || strings.HasPrefix(strings.TrimSpace(string(content)), ansiblevault.Header) {
		return nil
	}
	return strings.Split(string(content), "\n")
}

var (
	blockHeader = lazyregexp.New(`[:-]\s+([|>])[\d+-]*\s*$`)
	word        = lazyregexp.New(`[\w.-]*\w`)
	variables   = lazyregexp.New(`\{\{[^'"{}]*\}\}|\{%[^'"{}]*%\}`) // tags without a literal text
)

func isSecretName(name string) bool {
	return redact.IsName(name) || strings.HasPrefix(strings.ToLower(name), "vault")
}

// mayBeSecret reports whether the last line has something after a name that suggests a secret, or
// belongs to a key of such a name.
func mayBeSecret(lines []string) bool {
	last := len(lines) - 1
	line := strings.TrimRight(variables().ReplaceAllString(lines[last], ""), " \t\r=")
	words := word().FindAllString(line, -1)
	if i := slices.IndexFunc(words, isSecretName); i >= 0 && i < len(words)-1 {
		return true
	}
	if len(words) == 0 {
		return false
	}
	before := strings.Join(lines[:last], "\n") + "\n"
	if redact.Tail(before+line, len(before)) != line {
		return true
	}
	margin := indentation(lines[last])
	if strings.HasPrefix(lines[last][margin:], "-") || !strings.Contains(line, ":") { // it may be as far left as its key
		margin++
	}
	for _, above := range slices.Backward(lines[:last]) {
		if n := indentation(above); n < margin && strings.TrimSpace(above) != "" {
			key, _, isKey := strings.Cut(above, ":")
			if slices.ContainsFunc(word().FindAllString(key, -1), isSecretName) || strings.Contains(above, "!vault") {
				return true
			}
			if isKey && !strings.HasPrefix(above[n:], "-") && !strings.HasPrefix(above[n:], "#") {
				margin = n
			}
		}
	}
	return false
}

// underNoLog reports whether a line is in a task, a block or a play that has the keyword no_log. It goes
// by the indentation, since the file may not parse.
func underNoLog(lines []string, at int) bool {
	margin := keyColumn(lines[at])
	for _, line := range slices.Backward(lines[:at+1]) {
		if column := keyColumn(line); column <= margin && !isBlank(line) {
			if strings.Contains(line, "no_log") {
				return true
			}
			margin = column
			if indentation(line) < column { // the keys above are those of another item
				margin--
			}
		}
	}
	margin = keyColumn(lines[at])
	for _, line := range lines[at+1:] {
		if isBlank(line) {
			continue
		}
		margin = min(margin, indentation(line))
		if keyColumn(line) == margin && strings.Contains(line, "no_log") {
			return true
		}
	}
	return false
}

func isBlank(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '#'
}

// keyColumn is like indentation, but counts the dash of a list's item too.
func keyColumn(line string) int { return len(line) - len(strings.TrimLeft(line, " \t-")) }

func indentation(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
