// Package accept lets a project accept findings that its checks always have, such as a role that writes
// its run date to a file. They are still reported, but no longer decide the exit code.
package accept

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// maxFileSize is in bytes.
const maxFileSize = 1 << 20

// The results that an entry can accept.
const (
	planned   = "planned"
	waiting   = "waiting"
	unchecked = "unchecked"
)

// entry is one accepted finding.
type entry struct {
	place  value.Place
	task   string         // as it is written
	name   *regexp.Regexp // of the task, with or without a loop's item
	result string
	reason string
	hosts  map[string]bool // nil means all

	occurred bool
}

// Read reads a file of accepted findings, whose host patterns refer to the inventory.
func Read(ctx context.Context, file string, inv *inventory.Inventory) (*Findings, error) {
	data, err := input.File(ctx, file, maxFileSize)
	if err != nil {
		return nil, fmt.Errorf("--accept: %w", err)
	}
	root, err := value.ParseYAML(input.Text(data), value.Place{File: file})
	if err != nil {
		return nil, err
	}
	if root.Kind != value.List && root.Kind != value.Null {
		return nil, root.Place.Errorf("expected a list of findings, each with task, result and reason; found %s", root.Kind)
	}
	f := &Findings{inventory: inv, accepted: map[string]tally{}}
	for _, item := range root.Items {
		e, err := readEntry(item, inv)
		if err != nil {
			return nil, err
		}
		f.entries = append(f.entries, e)
	}
	return f, nil
}

func readEntry(item value.Node, inv *inventory.Inventory) (*entry, error) {
	texts, err := readKeys(item)
	if err != nil {
		return nil, err
	}
	e := &entry{place: item.Place, task: texts["task"], result: texts["result"], reason: texts["reason"]}
	if !slices.Contains([]string{planned, waiting, unchecked}, e.result) {
		return nil, item.Place.Errorf("result is %q; expected planned, waiting or unchecked", e.result)
	}
	name := strings.ReplaceAll(regexp.QuoteMeta(e.task), `\*`, ".*")
	e.name, err = regexp.Compile(`(?s)^` + name + `( \(item=.*\))?$`)
	if err != nil {
		return nil, item.Place.Errorf("task: %w", err)
	}
	if texts["hosts"] == "" {
		return e, nil
	}
	e.hosts, err = match(inv, texts["hosts"])
	if err != nil { // not wrapped: its exit code is for a pattern on the command line
		return nil, item.Place.Errorf("hosts: %v", err)
	}
	return e, nil
}

// match returns the hosts of a pattern, as a play would. One file may serve several inventories, so an
// unknown name is an error only if it looks misspelled.
func match(inv *inventory.Inventory, pattern string) (map[string]bool, error) {
	names, unmatched, err := roster.Unwrap(inv.Roster(inventory.Host{Name: "localhost"})).Match(pattern)
	if err != nil {
		return nil, err
	}
	for _, name := range unmatched {
		_, err := inv.Match(name)
		if none, ok := errors.AsType[*inventory.NoMatchError](err); ok && isMisspelled(name, none.Nearest) {
			return nil, err
		}
	}
	hosts := map[string]bool{}
	for _, name := range names {
		hosts[name] = true
	}
	return hosts, nil
}

// isMisspelled is false for names such as db and lb, or web1 and web2. Nearest may be empty.
func isMisspelled(name, nearest string) bool {
	return nearest != "" && len(name) > 2 && !strings.ContainsAny(name, "0123456789*")
}

// joined returns a list of patterns as one pattern, or else the value that is none.
func joined(n value.Node) value.Node {
	var parts []string
	for _, item := range n.Items {
		if item.Text == "" || item.Kind == value.Null || item.Kind == value.Vault {
			return item
		}
		parts = append(parts, item.Text)
	}
	if n.Kind != value.List {
		return n
	}
	return value.Node{Place: n.Place, Kind: value.Text, Text: strings.Join(parts, ",")}
}

// readKeys returns the values of an entry, each on one line.
func readKeys(item value.Node) (map[string]string, error) {
	if item.Kind != value.Mapping {
		return nil, item.Place.Errorf("expected a finding with task, result and reason; found %s", item.Kind)
	}
	required := []string{"task", "result", "reason"}
	known := slices.Concat(required, []string{"hosts"})
	texts := map[string]string{}
	for _, pair := range item.Pairs {
		if pair.Key == "hosts" {
			pair.Value = joined(pair.Value)
		}
		text := strings.TrimSpace(pair.Value.Text)
		switch kind := pair.Value.Kind; {
		case !slices.Contains(known, pair.Key):
			return nil, pair.Place.Errorf("unknown key %q%s", pair.Key, spelling.Suggestion(spelling.Nearest(pair.Key, known)))
		case kind == value.List || kind == value.Mapping || kind == value.Vault:
			return nil, pair.Place.Errorf("%s must be text; found %s", pair.Key, kind)
		case kind == value.Null || text == "":
			return nil, pair.Place.Errorf("%s is empty", pair.Key)
		}
		texts[pair.Key] = strings.ReplaceAll(text, "\n", " ")
	}
	for _, key := range required {
		if texts[key] == "" {
			return nil, item.Place.Errorf("the finding has no %s", key)
		}
	}
	return texts, nil
}
