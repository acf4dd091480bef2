package cli

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
)

func (p *Program) version() *cobra.Command {
	return &cobra.Command{
		Use:   "version [./RECIPE]",
		Short: "Print the version, and what it was built from",
		Args: func(cmd *cobra.Command, args []string) error {
			return cobra.NoArgs(cmd, slices.DeleteFunc(slices.Clone(args), isPath))
		},
		RunE: p.do(p.printVersion),
	}
}

func (p *Program) printVersion(ctx context.Context, names []string) error {
	if err := p.switchProgram(ctx, names); err != nil {
		return err
	}
	lines := []string{fmt.Sprintf("%s %s (%s, %s/%s)", p.name(), version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Path != gotool.Hrun {
		lines = append(lines, origin(info)...)
	}
	for _, name := range names {
		r, err := p.recipe(name)
		if err != nil {
			return err
		}
		lines = append(lines, fmt.Sprintf("recipe  %s from %s, sources %.12s", r.Name, r.source.Dir, r.source.Digest))
	}
	_, err := fmt.Fprintln(p.Stdout, strings.Join(lines, "\n"))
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

// version returns the module's version as the linker recorded it.
func version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Version == "" {
		return "(devel)"
	}
	return info.Main.Version
}
