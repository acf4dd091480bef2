package apply

import (
	"errors"
	"path"
	"strings"

	"github.com/spf13/cobra"
)

// addPrune adds --prune and --prune-path.
func addPrune(cmd *cobra.Command, f *applyFlags) {
	fs := cmd.Flags()
	fs.BoolVar(&f.prune, "prune", false, "also remove the files, links and empty directories that earlier runs have created and no task describes any more; needs hrun_record")
	fs.Var(&f.prunePaths, "prune-path", "also remove the leftovers at or below this `path`, even if --prune would only name them (repeatable)")
}

// prunes reports whether the flags ask to remove leftovers.
func (f *applyFlags) prunes() bool { return f.prune || len(f.prunePaths) > 0 }

// hostPaths is a repeatable flag for absolute paths on hosts.
type hostPaths []string

func (p *hostPaths) String() string { return strings.Join(*p, " ") }
func (*hostPaths) Type() string     { return "stringArray" }

func (p *hostPaths) Set(name string) error {
	if !path.IsAbs(name) {
		return errors.New("it must be an absolute path on the hosts; use --limit to choose hosts")
	}
	*p = append(*p, path.Clean(name))
	return nil
}
