package describe

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
)

// VersionCommand returns "hrun version".
func VersionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version [./RECIPE]",
		Short: "Print the version, and what it was built from",
		Example: `  hrun version
  hrun version ./site`,
		Args: func(cmd *cobra.Command, args []string) error {
			return cobra.NoArgs(cmd, slices.DeleteFunc(slices.Clone(args), catalog.IsPath))
		},
		RunE: invocation.Action(PrintVersion),
	}
}

// PrintVersion prints the version of the program, and the origin of the named recipes.
func PrintVersion(ctx context.Context, in *invocation.Invocation, names []string) error {
	if err := in.SwitchProgram(ctx, names); err != nil {
		return err
	}
	lines := []string{fmt.Sprintf("%s %s (%s, %s/%s)", in.Name, gotool.Version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)}
	if info, ok := gotool.BuildInfo(); ok && info.Main.Path != gotool.Hrun {
		lines = append(lines, origin(info)...)
	}
	for _, name := range names {
		r, err := in.Config.Catalog.Find(name)
		if err != nil {
			return err
		}
		lines = append(lines, fmt.Sprintf("recipe  %s from %s, sources %.12s", r.Name, r.Dir, r.Digest))
	}
	_, err := fmt.Fprintln(in.Stdout, strings.Join(lines, "\n"))
	return err
}

// origin describes a program that imports hrun: its module, its commit and its hrun.
func origin(info *debug.BuildInfo) []string {
	lines, settings := []string{"module  " + info.Main.Path}, map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	if commit := settings["vcs.revision"]; commit != "" {
		line := fmt.Sprintf("commit  %.12s of %s", commit, settings["vcs.time"])
		if settings["vcs.modified"] == "true" {
			line += ", with uncommitted changes"
		}
		lines = append(lines, line)
	}
	for _, dep := range info.Deps {
		if dep.Path == gotool.Hrun && dep.Replace != nil {
			lines = append(lines, "hrun    "+dep.Replace.Version+" from "+dep.Replace.Path)
		} else if dep.Path == gotool.Hrun {
			lines = append(lines, "hrun    "+dep.Version)
		}
	}
	return lines
}
