package flags

import (
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// ExitCode is the flags that turn the findings of a check into an exit code.
type ExitCode struct {
	plain, detailed bool

	Strict bool // for [runner.Options.StrictCheck]
}

// Register adds the flags. When starts their help, such as "with --check, ".
func (f *ExitCode) Register(cmd *cobra.Command, when string) {
	fs := cmd.Flags()
	fs.BoolVar(&f.plain, "exit-code", false, when+"exit 3 if changes are pending")
	fs.BoolVar(&f.detailed, "detailed-exit-code", false, when+"exit 3 if changes are planned, and 6 if the check could not tell")
	fs.BoolVar(&f.Strict, "strict-check", false, when+"never report hosts as in sync while a task is not checked, even one that cannot report a change")
}

// Given returns the flag that is in effect, or "".
func (f ExitCode) Given() string {
	switch {
	case f.detailed:
		return "--detailed-exit-code"
	case f.plain:
		return "--exit-code"
	}
	return ""
}

// Err returns the error that the flags make of a check that has succeeded, or nil.
func (f ExitCode) Err(result runner.Result) error {
	if f.detailed && result.Drift() == report.DriftUnknown {
		unchecked := slices.DeleteFunc(slices.Sorted(maps.Keys(result.Hosts)), func(name string) bool {
			h := result.Hosts[name]
			return h.Waiting == 0 && h.Unchecked == h.Harmless && !h.Unreachable
		})
		if len(unchecked) > 0 {
			return &cmderr.PendingError{Hosts: unchecked, Unknown: true}
		}
	}
	if hosts := result.Pending(); hosts != nil && f.Given() != "" {
		return &cmderr.PendingError{Hosts: hosts}
	}
	return nil
}
