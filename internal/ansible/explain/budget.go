package explain

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/value"
)

// maxParts limits an answer. Each task has its own, so it can be far larger than the playbook.
const maxParts = 1_000_000

var errTooLarge = fmt.Errorf("the answer exceeds the limit of %d definitions and items of values; ask for one task with --task, or for a smaller value", maxParts)

// budget counts the definitions in an answer, and the items of its values.
type budget struct{ parts int }

func (b *budget) exceeded() bool { return b.parts > maxParts }

func (b *budget) addValue(n value.Node) {
	b.parts += len(n.Items) + len(n.Pairs)
	for _, item := range n.Items {
		b.addValue(item)
	}
	for _, e := range n.Pairs {
		b.addValue(e.Value)
	}
}
