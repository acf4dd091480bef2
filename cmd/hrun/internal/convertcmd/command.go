// Package convertcmd implements "hrun convert", which ports a role or a playbook to Go, and
// compares the plans of the two.
package convertcmd

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/scaffold"
	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

type convertFlags struct {
	dir     string
	force   bool
	clone   string
	compare bool
	site    string // the playbook that calls the role
	output  output.Flags

	// For the comparison:
	inventory     flags.Inventory
	connection    flags.Connection
	limit         string
	diff          bool
	checkCommands bool
	detailed      bool
}

// Command returns "hrun convert". A program that compiles nothing may have been compiled for a
// comparison, so it has the command too, but hides it.
func Command(compiles bool) *cobra.Command {
	f := new(convertFlags)
	cmd := &cobra.Command{
		Use:   "convert ROLE|PLAYBOOK -o DIR [-i INVENTORY]",
		Short: "Convert an Ansible role or playbook to Go, and compare their plans",
		Long: `Write a role as a Go package that can replace the role's directory, or a
playbook as a recipe. ROLE is a directory, or a name that a playbook in the
working directory could use. What has no equivalent in Go stays YAML or Jinja,
and is listed. DIR gets a go.mod unless it is in a module. A failure leaves
nothing behind.

With -i, check the original and the Go code on all hosts, without changing them,
and compare what they would do: the type, content, mode and owner of files;
packages; units; accounts; the text, directory, user, shell, environment and
input of commands; handlers; and the order of all these changes. Refreshes of
package lists and of systemd are not compared. Tasks that wait for an earlier
change, or that a check does not run, are listed. A host that has nothing to
change shows little, so compare on a new one too.

A role is checked alone, unless --playbook names a playbook that calls it. All
of that is then checked twice, which also shows what the play does to the role,
and the role to the tasks after it.

The exit code is 3 if the plans differ. The Go code is kept, whatever the result.

` + cmderr.ExitCodes,
		Example: `  hrun convert nginx -o ports/nginx
  hrun convert nginx -o ports/nginx --compare -i hosts.yaml --diff
  hrun convert nginx -o ports/nginx --playbook site.yml -i hosts.yaml
  hrun convert site.yml -o site -i hosts.yaml`,
		Hidden: !compiles,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return cmderr.Usagef("name one role or playbook, such as: hrun convert nginx -o ports/nginx")
			}
			return nil
		},
		ValidArgsFunction: completeSource,
	}
	cmd.RunE = invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
		if err := f.validate(cmd.Flags(), compiles); err != nil {
			return err
		}
		return f.run(ctx, in, args[0])
	})
	fs := cmd.Flags()
	fs.StringVarP(&f.dir, "out", "o", "", "write the package to this `directory`, which must be new or empty")
	_ = cmd.MarkFlagDirname("out")
	fs.BoolVar(&f.force, "force", false, "overwrite the package's files in a directory that is not empty, and keep the others")
	fs.StringVar(&f.clone, "clone", "", "build a new module against the clone of hrun in this `directory`")
	_ = cmd.MarkFlagDirname("clone")
	fs.BoolVar(&f.compare, "compare", false, "only compare the plans, with the Go code that is in the directory")
	fs.StringVar(&f.site, "playbook", "", "compare the role within the playbook in this `file`, and keep as YAML the tasks that its module_defaults apply to")
	_ = cmd.MarkFlagFilename("playbook", "yml", "yaml")
	f.inventory.Register(cmd)
	fs.StringVarP(&f.limit, "limit", "l", "", "only compare on hosts that match this `pattern`")
	fs.BoolVarP(&f.diff, "diff", "D", false, "show how the content of files differs")
	fs.BoolVar(&f.checkCommands, "check-commands", false, `run the commands that have "changed_when: false", so that more can be compared`)
	fs.BoolVar(&f.detailed, "detailed-exit-code", false, "exit 6 if the plans do not differ, but something could not be compared")
	fs.StringVarP(&f.inventory.Connection, "connection", "c", "", "connection `type` of the hosts that set none: "+connkind.Listed)
	f.connection.Register(cmd)
	f.output.RegisterAs(cmd, "")
	fs.Lookup("verbose").Usage = "also list the changes that are the same"
	_ = fs.MarkHidden("no-color") // accepted as everywhere, but the output has no colors
	return cmd
}

func (f *convertFlags) validate(fs *pflag.FlagSet, compiles bool) (err error) {
	switch {
	case f.dir == "":
		return cmderr.Usagef("missing directory for the Go code; specify one with -o")
	case f.dir == "json" || f.dir == "human":
		return cmderr.Usagef("-o sets the directory; use --output %s, or -o ./%s", f.dir, f.dir)
	case !compiles && !f.compare:
		return cmderr.Usagef("this program cannot compile converted code; use hrun itself")
	case f.compare || fs.Changed("inventory"):
		return nil
	}
	fs.Visit(func(flag *pflag.Flag) {
		if !slices.Contains([]string{"out", "force", "clone", "playbook", "output", "verbose", "no-color"}, flag.Name) {
			err = cmderr.Usagef("--%s is for the comparison, which needs -i or --compare", flag.Name)
		}
	})
	return err
}

func (f *convertFlags) run(ctx context.Context, in *invocation.Invocation, name string) error {
	compares := f.compare || len(f.inventory.Files) > 0
	settings, err := f.inventory.Settings(ctx, in)
	if err != nil {
		return err
	}
	src, err := findSource(in, settings, name)
	if err != nil {
		return err
	}
	if f.site != "" && (src.dir == "" || !catalog.IsPlaybookFile(f.site)) {
		return cmderr.Usagef("--playbook needs a role to convert, and the file of a playbook that calls it")
	}
	src.site = f.site
	if !f.compare {
		if err := f.convert(ctx, in, src, compares); err != nil || !compares {
			return err
		}
		// The program that has the port gets this command line, and must not convert again.
		args, end := in.Config.Args, len(in.Config.Args)
		if dashes := slices.Index(args, "--"); dashes >= 0 {
			end = dashes
		}
		in.Config.Args = slices.Concat(args[:end], []string{"--compare"}, args[end:])
	}
	return f.comparePlans(ctx, in, src)
}

// convert writes the port, and reports on it.
func (f *convertFlags) convert(ctx context.Context, in *invocation.Invocation, src source, compares bool) error {
	dir := resolved(f.dir)
	if err := src.keepsApart(f.dir, dir); err != nil {
		return err
	}
	if err := checkTarget(f.dir, dir, f.force); err != nil {
		return err
	}
	port, err := src.convert(filepath.Base(paths.Abs(f.dir)))
	if err != nil {
		return err
	}
	s := summary{source: src, dir: f.dir, port: port, compares: compares}
	err = write(ctx, dir, port.Files, func() (err error) {
		s.module, err = scaffold.EnsureModule(ctx, dir, f.clone)
		return err
	})
	if err != nil {
		return fmt.Errorf("writing %s: %w", f.dir, err)
	}
	if s.module.Problem != "" {
		in.Warn(s.module.Problem)
	}
	if others := otherGoFiles(dir, port.Files); len(others) > 0 {
		in.Warn(fmt.Sprintf("%s also has %s; delete what an earlier conversion has left", f.dir, strings.Join(others, ", ")))
	}
	return s.print(in, f.output.JSON())
}

// otherGoFiles returns the files that are compiled with the package, but are not part of it.
func otherGoFiles(dir string, own []convert.File) (others []string) {
	for _, name := range entries(dir) {
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && !slices.ContainsFunc(own, func(f convert.File) bool { return f.Name == name }) {
			others = append(others, name)
		}
	}
	return others
}
