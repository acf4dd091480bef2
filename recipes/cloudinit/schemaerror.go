package cloudinit

import (
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// SchemaError is an error that cloud-init found in a cloud-config.
type SchemaError struct {
	File string // e.g. "user-data of hapx-node01"
	Line int    // 0 if it is not known
	Key  string // e.g. users.0; empty if the error concerns the whole file
	Said string // cloud-init's message
}

func (e *SchemaError) Error() string {
	where := e.File
	if e.Line > 0 {
		where += fmt.Sprintf(", line %d", e.Line)
	}
	if e.Key != "" {
		where += ": " + e.Key
	}
	return where + ": " + e.Said
}

// These enclose the errors in the output of cloud-init 22.4 and later. Only
// newer versions print the summary, which adds nothing.
const (
	refusal = "Cloud config schema errors: "
	summary = "\nError: Invalid schema"
)

var (
	// faultKey matches the start of an error in the comma-separated list.
	faultKey = lazyregexp.New(`(?:^|, )([A-Za-z_][\w.-]*): `)

	// harmless matches errors about 0 and 1, which Python accepts as booleans.
	harmless = lazyregexp.New(`^[01] is not of type 'boolean'$`)

	// located matches the key of a syntax error.
	located = lazyregexp.New(`^format-l(\d+)\.c\d+$`)
)

// saidAtMost limits the length of a message, since cloud-init quotes the whole
// invalid item.
const saidAtMost = 300

// judged parses cloud-init's errors, and drops the harmless ones.
func (f schemaFile) judged(said string) []error {
	_, told, refused := strings.Cut(said, refusal)
	if !refused {
		return []error{&SchemaError{File: f.String(), Said: shortened(said)}}
	}
	told, _, _ = strings.Cut(told, summary)
	var faults []error
	begins := faultKey().FindAllStringSubmatchIndex(told, -1)
	for i, at := range begins {
		end := len(told)
		if i+1 < len(begins) {
			end = begins[i+1][0]
		}
		key, message := told[at[2]:at[3]], strings.TrimSpace(told[at[1]:end])
		if harmless().MatchString(message) {
			continue
		}
		e := &SchemaError{File: f.String(), Key: key, Said: shortened(message)}
		if in := located().FindStringSubmatch(key); in != nil {
			e.Line, _ = strconv.Atoi(in[1])
			e.Key = ""
		} else {
			e.Line = f.line(key)
		}
		faults = append(faults, e)
	}
	if len(begins) == 0 {
		return []error{&SchemaError{File: f.String(), Said: shortened(told)}}
	}
	return faults
}

// line returns the line of a key, or 0.
func (f schemaFile) line(key string) int {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(f.text), &document); err != nil || len(document.Content) == 0 {
		return 0
	}
	at := document.Content[0]
	for _, word := range strings.Split(key, ".") {
		at = within(at, word)
		if at == nil {
			return 0
		}
	}
	return at.Line
}

// within returns the value of a key, or an item by its number; nil if there is
// none.
func within(n *yaml.Node, word string) *yaml.Node {
	switch n.Kind {
	case yaml.MappingNode:
		for i := 0; i < len(n.Content); i += 2 {
			if n.Content[i].Value == word {
				return n.Content[i+1]
			}
		}
	case yaml.SequenceNode:
		if i, err := strconv.Atoi(word); err == nil && i >= 0 && i < len(n.Content) {
			return n.Content[i]
		}
	}
	return nil
}

func shortened(said string) string {
	said = strings.TrimSpace(said)
	if len(said) > saidAtMost {
		return strings.ToValidUTF8(said[:saidAtMost], "") + "…"
	}
	return said
}
