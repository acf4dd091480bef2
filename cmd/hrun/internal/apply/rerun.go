package apply

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// longestLimit is in bytes. A longer list of hosts would push the errors off the screen.
const longestLimit = 400

// suggestRerun tells how to repeat a failed run without the hosts that have finished.
func (w *work) suggestRerun(ctx context.Context, in *invocation.Invocation, f *applyFlags, err error) {
	hosts := unfinished(w.result, err)
	outside := slices.ContainsFunc(hosts, func(host string) bool { return !w.Includes(host) })
	if len(hosts) == 0 || outside || durable.WorkerOf(ctx) != nil {
		return
	}
	name := recipes.ControlNode(w.inv).Name
	control := w.result.Hosts[name]
	if control.Failed > 0 || control.Unreachable { // the others may have finished with the files of an old build
		return
	}
	if w.Includes(name) && worksForOthers(w.Play(), name) && !slices.Contains(hosts, name) { // a fix may need a new build
		hosts = append(hosts, name)
		slices.Sort(hosts)
	}
	if len(hosts) >= len(w.Hosts()) {
		return
	}
	limit := limitFor(w.inv, hosts)
	if limit == "" {
		return
	}
	const lead = "to run again on only the hosts that did not finish, if they need no results of the others"
	command := in.CommandLine()
	partial := len(in.Config.Args) == 0 || durable.ClientOf(ctx) != nil // without the flags of the program around it
	if partial || slices.ContainsFunc(command, isUncopyable) || isSensitive(in, command, f.inventory.Extra) {
		_ = in.Note("%s, add to the command: --limit %s", lead, sh.Quote(limit))
		return
	}
	_ = in.Note("%s:\n  %s", lead, sh.Cmd(command[0], withLimit(command[1:], f.limit, limit)...))
}

// worksForOthers reports whether a play has a stage that changes a host only for the sake of other hosts.
func worksForOthers(play *recipes.Play, host string) bool {
	serves := func(h *recipes.Host) bool { return h.Name == host && program.IsAuxiliary(h.Host) }
	return slices.ContainsFunc(play.Stages, func(s *recipes.Stage) bool { return !s.ReadOnly() && slices.ContainsFunc(s.Hosts, serves) })
}

// unfinished returns the sorted hosts that failed, were held back or were rolled back. It returns
// nil if some error belongs to no host, since then any host may have work left, or asks for the whole run.
func unfinished(result runner.Result, err error) (hosts []string) {
	all, ok := errors.AsType[*runner.RunError](err)
	if !ok || slices.ContainsFunc(all.Errors, asksForWholeRun) {
		return nil
	}
	explained := 0
	for name, h := range result.Hosts {
		own, failed := errors.AsType[*runner.RunError](h.Err)
		if failed {
			explained += len(own.Errors)
		}
		if failed || h.Unreachable || h.Skipped > 0 || h.Rollback != "" {
			hosts = append(hosts, name)
		}
	}
	if explained < len(all.Errors) {
		return nil
	}
	slices.Sort(hosts)
	return hosts
}

// asksForWholeRun reports whether a limit would contradict an error's hint, as for a change of a cluster.
func asksForWholeRun(err error) bool {
	var hinted tasks.Hinter
	return errors.As(err, &hinted) && (strings.Contains(hinted.Hint(), "--limit") || strings.Contains(hinted.Hint(), "apply again"))
}

// isUncopyable reports whether an argument stands for a pipe, as <(command) does, or would not be printed as it is.
func isUncopyable(arg string) bool {
	return strings.Contains(arg, "/fd/") || strings.Contains(arg, "/dev/stdin") || strings.ContainsFunc(arg, unicode.IsControl)
}

// limitFor returns a value of --limit that selects exactly the sorted hosts, or "" if their
// names do not, as with a host of add_host. A long list is written to a temporary file.
func limitFor(inv *inventory.Inventory, hosts []string) string {
	limit := strings.Join(hosts, ",")
	names, _, err := roster.Unwrap(inv.Roster(inventory.Host{})).Match(limit) // with the implicit localhost
	slices.Sort(names)
	if err != nil || !slices.Equal(names, hosts) {
		return ""
	}
	if len(limit) <= longestLimit {
		return limit
	}
	file, err := os.CreateTemp("", "hrun-*.retry")
	if err != nil {
		return limit
	}
	_, err = file.WriteString(strings.Join(hosts, "\n") + "\n")
	err = errors.Join(err, file.Close())
	if err != nil {
		return limit
	}
	return "@" + file.Name()
}

// isSensitive reports whether a command line must stay out of logs. Any value of -e may be a
// secret. Masking is not enough, since whoever copied the command would deploy the placeholder.
func isSensitive(in *invocation.Invocation, command, extra []string) bool {
	for _, assignment := range extra {
		if _, file := extravars.File(assignment); !file {
			return true
		}
	}
	line := strings.Join(command, " ")
	return in.Masked(line) != line || !slices.Equal(redact.Args(slices.Clone(command)), command)
}

// withLimit replaces the old limit among the arguments. An unusual spelling such as "-Cl web"
// stays, and is overridden by the later flag.
func withLimit(args []string, old, limit string) (changed []string) {
	for len(args) > 0 && args[0] != "--" {
		switch {
		case len(args) > 1 && (args[0] == "--limit" || args[0] == "-l") && args[1] == old:
			args = args[1:]
		case args[0] != "--limit="+old:
			changed = append(changed, args[0])
		}
		args = args[1:]
	}
	return slices.Concat(changed, []string{"--limit", limit}, args)
}
