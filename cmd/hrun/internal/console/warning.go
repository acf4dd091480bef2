package console

import (
	"cmp"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// warnings is what a console knows about named warnings.
type warnings struct {
	mu       sync.Mutex
	released bool                    // none has to wait any longer
	accepted func(warning.Name) bool // nil accepts none
	seen     map[string]bool
	waiting  []string
}

// Warn prints a warning to stderr. One with a name appears at most once, and waits for
// [Console.Accept]: the inventory that causes it may also accept it.
func (c *Console) Warn(labeled string) {
	if _, name := warning.Split(labeled); name == "" {
		c.printWarning(labeled)
		return
	}
	w := &c.warnings
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.seen == nil {
		w.seen = map[string]bool{}
	}
	if !w.seen[labeled] {
		w.seen[labeled], w.waiting = true, append(w.waiting, labeled)
	}
	if w.released {
		c.printWaiting()
	}
}

// Accept says which warnings the inventory accepts, and prints the others. Nil only ends
// the wait.
func (c *Console) Accept(accepted func(warning.Name) bool) {
	w := &c.warnings
	w.mu.Lock()
	defer w.mu.Unlock()
	w.released = true
	if accepted != nil {
		w.accepted = accepted
	}
	c.printWaiting()
}

// Accepts reports whether the inventory accepts a warning.
func (c *Console) Accepts(labeled string) bool {
	_, name := warning.Split(labeled)
	return name != "" && c.warnings.accepted != nil && c.warnings.accepted(name)
}

func (c *Console) printWaiting() {
	for _, labeled := range c.warnings.waiting {
		if !c.Accepts(labeled) {
			c.printWarning(labeled)
		}
	}
	c.warnings.waiting = nil
}

func (c *Console) printWarning(text string) {
	if c.WarningPrefix != "" { // the format of another program
		text, _ = warning.Split(text)
	}
	c.printError(cmp.Or(c.WarningPrefix, "warning: ") + human.Clean(c.WithName(c.Masked(text))))
}
