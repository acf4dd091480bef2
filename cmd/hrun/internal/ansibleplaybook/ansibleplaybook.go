// Package ansibleplaybook is hrun under the name ansible-playbook. It translates that
// command's flags to those of "hrun apply", and the outcome to its exit codes. Package
// callback has the output.
package ansibleplaybook

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"golang.org/x/term"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/apply"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/callback"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// Name is the name of the program that selects this front end.
const Name = "ansible-playbook"

// Run executes a command line. It returns the exit code, and the errors that are left to print.
func Run(ctx context.Context, in *invocation.Invocation, args []string) (status int, err error) {
	line, err := parse(args)
	in.Name, in.WarningPrefix, in.ErrorPrefix = "hrun", "[WARNING]: ", "[ERROR]: "
	in.Config.Catalog = catalog.Catalog{OnlyPlaybooks: true, Compile: in.Config.Catalog.Compile, Roles: in.Config.Catalog.Roles}
	in.Config.Getenv = line.environment(ctx, in.Config.Getenv)
	var books *apply.Playbooks
	if err == nil {
		books, err = apply.ParsePlaybooks(in, line.flags())
	}
	switch {
	case line.has("help"):
		_, err = fmt.Fprint(in.Stdout, help())
		return runStatus(err), err
	case line.has("version"):
		_, err = fmt.Fprint(in.Stdout, version(ctx, in))
		return runStatus(err), err
	case err != nil:
		_, _ = fmt.Fprintf(in.Stderr, "%s\n%s: error: %s\n", usage, Name, human.Clean(err.Error()))
		return usageError, nil
	}
	if err := in.SwitchProgram(ctx, line.playbooks); err != nil {
		return generalError, err
	}
	plugins := callback.PluginOptions{Arguments: line.login(), Stdout: in.Stdout, Stderr: in.Stderr}
	settings, log, err := configure(ctx, in, line, books)
	if err != nil {
		return generalError, err
	}
	out := callback.New(display(in, line, settings, log))
	ctx, plugins.Stop = context.WithCancelCause(observe.With(ctx, out))
	defer plugins.Stop(nil)
	ctx = program.WithBuild(ctx, func(b *program.Build) {
		b.TolerantLimit = true
		b.StopIfKilled = true
		b.Listing = b.Listing || line.lists() != callback.Lists{}
	})
	err = books.Prepare(ctx, line.playbooks, settings.Verbosity)
	noHosts := cmderr.Is[*runner.NoHostError](err)
	switch {
	case noHosts:
	case err != nil && out.Reading():
		return loadStatus(err), err
	case err != nil:
		return generalError, err
	case !line.connects():
		return list(in, line, books, out)
	}
	if line.connects() {
		err = books.LoadPlugins(ctx, out, line.playbooks, plugins)
		if err != nil {
			return generalError, err
		}
	}
	switch {
	case ctx.Err() != nil:
		return finish(out, nil, context.Cause(ctx))
	case noHosts:
		out.SkipAll()
		return finish(out, nil, nil)
	}
	err = books.Run(ctx, out)
	return finish(out, books.Slowest(), err)
}

// configure reads the settings, finds the inventories, and asks for the passwords. The log is nil
// without log_path, and gets all warnings and errors once that setting is known.
func configure(ctx context.Context, in *invocation.Invocation, line commandLine, books *apply.Playbooks) (settings ansiblecfg.Output, log *callback.Log, err error) {
	inventory, connection := books.Sources()
	if err := inventory.Configure(ctx, in); err != nil {
		return settings, log, err
	}
	if settings, err = (ansiblecfg.Reader{Context: ctx, Getenv: in.Config.Getenv, Warn: in.Warn}).ReadOutput(inventory.ConfigFile()); err != nil {
		return settings, log, err
	}
	if settings.LogPath != "" {
		log = callback.NewLog(settings.LogPath, in.Warn)
		in.Stderr = log.Tee(in.Stderr)
	}
	for _, warning := range line.warnings() {
		in.Warn(warning)
	}
	settings.Verbosity += len(line.given["verbose"])
	inventory.Files, err = existing(inventory.Files, settings, in.Warn)
	if err != nil {
		return settings, log, err
	}
	return settings, log, inventory.AskAsAnsible(ctx, in, connection, line.connects())
}

// display returns the options of the output. The log may be nil.
func display(in *invocation.Invocation, line commandLine, settings ansiblecfg.Output, log *callback.Log) callback.Options {
	o := callback.Options{Output: settings, Stdout: in.Stdout, Stderr: in.Stderr, Check: line.has("check"), Warn: in.Warn, Mask: in.Masked}
	if file, ok := in.Stdout.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		o.Columns, _, _ = term.GetSize(int(file.Fd()))
		o.Color = !settings.NoColor && in.Config.Getenv("NO_COLOR") == "" && in.Config.Getenv("TERM") != "dumb"
	}
	o.Color = o.Color || settings.ForceColor
	o.Log = log
	return o
}

func list(in *invocation.Invocation, line commandLine, books *apply.Playbooks, out *callback.Run) (int, error) {
	for _, warning := range books.Draft().Warnings {
		in.Warn(warning)
	}
	var selected []callback.Selection
	for _, stage := range books.Draft().Stages {
		hosts, filter := books.Selection(stage)
		selected = append(selected, callback.Selection{Hosts: hosts, Selects: filter.Selects})
	}
	out.List(line.playbooks, selected, line.lists())
	err := output.WriteError(out)
	return runStatus(err), err
}

// finish prints the recap of a run that has started. Slowest may be nil.
func finish(out *callback.Run, slowest *report.Slowest, err error) (int, error) {
	rest := slices.CompactFunc(cmderr.Flatten(err), func(a, b error) bool { // one host says why the run has stopped
		return cmderr.Is[*runner.StoppedError](a) && cmderr.Is[*runner.StoppedError](b)
	})
	if out.Started() {
		out.Finish()
	}
	stopped := out.ClosePlugins()
	if stopped != nil {
		return stopped.Status, stopped
	}
	if out.Started() {
		out.Slowest(slowest)
	}
	if !cmderr.Is[*cmderr.ReportError](err) {
		rest = append(rest, output.WriteError(out))
	}
	return cmp.Or(runStatus(err), runStatus(errors.Join(rest...))), errors.Join(rest...)
}

// version starts with the line that programs look for: the release whose playbooks hrun runs.
func version(ctx context.Context, in *invocation.Invocation) string {
	reader := ansiblecfg.Reader{Context: ctx, Getenv: in.Config.Getenv}
	file, settings := reader.Find(), ansiblecfg.Playbook{}
	if config, _ := reader.Read(file); config != nil { // a run reports its errors
		settings = config.Defaults.Playbook
	}
	executable, _ := os.Executable()
	return fmt.Sprintf("%s [core %s]\n  implementation = hrun %s, not Ansible\n  config file = %s\n  executable location = %s\n",
		Name, vars.Release(settings), gotool.Version(), cmp.Or(file, "None"), executable)
}
