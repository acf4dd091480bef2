package value

import (
	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

// maxAliased limits the values that aliases may add to a file, because nested aliases
// expand exponentially. Their text is limited like that of the file.
const maxAliased = 1_000_000

// checkAliases rejects recursive or oversized aliases before they are expanded.
func checkAliases(root *yaml.Node, at Place) error {
	c := aliasCounter{sizes: map[*yaml.Node]treeSize{}}
	total := c.count(root)
	switch values, bytes := total.values-c.own.values, total.bytes-c.own.bytes; {
	case c.endless != nil:
		at.Line = c.endless.Line
		return at.Errorf("&%s contains itself", c.endless.Value)
	case values > maxAliased:
		at.Line = c.largest.Line
		return at.Errorf("aliases add %d values to this file; %d is the limit", values, maxAliased)
	case bytes > input.Inventory:
		at.Line = c.largest.Line
		return at.Errorf("aliases add %d MiB of text to this file; %d MiB is the limit", bytes>>20, input.Inventory>>20)
	}
	return nil
}

type treeSize struct{ values, bytes int }

func (s treeSize) plus(o treeSize) treeSize {
	const plenty = 1 << 40 // cap to prevent overflow
	return treeSize{min(s.values+o.values, plenty), min(s.bytes+o.bytes, plenty)}
}

type aliasCounter struct {
	sizes   map[*yaml.Node]treeSize // expanded size of each anchor; zero while it is being counted
	own     treeSize                // what is written in the file
	largest *yaml.Node              // the alias with the most values
	endless *yaml.Node              // a recursive alias
}

// count returns the size of a tree with its aliases expanded.
func (c *aliasCounter) count(n *yaml.Node) treeSize {
	if n.Kind == yaml.AliasNode {
		size := c.sizes[n.Alias]
		if size.values == 0 {
			c.endless = n
		}
		if c.largest == nil || size.values > c.sizes[c.largest.Alias].values {
			c.largest = n
		}
		return size
	}
	size := treeSize{1, len(n.Value)}
	c.own = c.own.plus(size)
	if n.Anchor != "" {
		c.sizes[n] = treeSize{}
	}
	for _, inner := range n.Content {
		size = size.plus(c.count(inner))
	}
	if n.Anchor != "" {
		c.sizes[n] = size
	}
	return size
}
