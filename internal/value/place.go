package value

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/errpos"
)

// Place is a source position.
type Place struct {
	File string // "" if it was set by a program
	Line int    // 1-based; 0 for the whole file
	Base string // relative paths in values start here; "" is the working directory

	Sealed    bool // the file is encrypted as a whole
	Extra     bool // from -e or -e @FILE
	Config    bool // from ansible.cfg or the environment
	Generated bool // from a dynamic inventory
}

// CommandLine is the source of command-line variables.
const CommandLine = "-e"

// String returns file:line, or only the file.
func (p Place) String() string {
	if p.Line == 0 {
		return p.File
	}
	return fmt.Sprintf("%s:%d", p.File, p.Line)
}

// Errorf returns an error that begins with the place.
func (p Place) Errorf(format string, args ...any) error {
	err := fmt.Errorf(format, args...)
	if p.File == "" {
		return err
	}
	return fmt.Errorf("%s: %w", p, err)
}

// Quoting marks an error, so that it may be shown with the line of the place.
func (p Place) Quoting(err error) error {
	if p.File == "" || p.Line == 0 || p.Sealed || p.Generated {
		return err
	}
	return errpos.At(p.File, p.Line, err)
}

// Resolve expands "~" and resolves a relative path against the inventory's directory.
func (p Place) Resolve(file string) (string, error) {
	if file == "~" || strings.HasPrefix(file, "~/") {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", fmt.Errorf("%s: %w", file, err)
		}
		return filepath.Join(home, file[1:]), nil
	}
	if strings.HasPrefix(file, "~") {
		return "", Unsupported(fmt.Errorf("%s: only ~/ is expanded, not the home of another user", file))
	}
	if filepath.IsAbs(file) || p.Base == "" {
		return file, nil
	}
	return filepath.Abs(filepath.Join(p.Base, file)) // local shells have a different working directory
}

// At returns a copy of the node with all positions set to p.
func (n Node) At(p Place) Node {
	n.Place = p
	n.Items, n.Pairs = slices.Clone(n.Items), slices.Clone(n.Pairs)
	for i := range n.Items {
		n.Items[i] = n.Items[i].At(p)
	}
	for i, e := range n.Pairs {
		n.Pairs[i].Place, n.Pairs[i].Value = p, e.Value.At(p)
	}
	return n
}

// MarkGenerated marks all values as coming from a dynamic inventory.
func (n *Node) MarkGenerated() {
	n.Place.Generated = true
	for i := range n.Items {
		n.Items[i].MarkGenerated()
	}
	for i := range n.Pairs {
		n.Pairs[i].Value.MarkGenerated()
	}
}
