package undocmd

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/adhoc"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/apply"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/history"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
)

// last stands for the latest run that has changed something.
const last = "last"

// past is what the user's history knows of the run to undo. The zero value is a run that it lacks.
type past struct {
	id  string
	run *record.Run // may be nil even with an ID
}

// recall looks a run up in the history, and fills in the flags that the user has left out from that run's.
func (f *undoFlags) recall(in *invocation.Invocation, name string) (past, error) {
	store, err := history.Open(in.Config.Getenv)
	if err != nil {
		in.Warn(err.Error())
	}
	files, err := store.Files()
	if err != nil {
		in.Warn(fmt.Sprintf("reading the history: %v", err))
	}
	var p past
	if name == last {
		p, err = f.latest(files)
	} else {
		p, err = lookUp(files, name)
	}
	if err != nil || p.run == nil {
		return p, err
	}
	if p.run.Check {
		return p, fmt.Errorf("run %s was a check, and has changed nothing", p.id)
	}
	if f.inventory.Files == nil {
		f.inventory.Files = p.run.Inventory
	}
	for run, depth := p.run, 0; run != nil && depth < len(files); depth++ { // an undo has had the flags of its own run
		if isHere(run) && f.hasInventoryOf(run) {
			f.adopt(in, run.Command)
		}
		earlier, _ := lookUp(files, run.Undoes)
		run = earlier.run
	}
	return p, nil
}

func lookUp(files []history.File, prefix string) (past, error) {
	files = slices.DeleteFunc(slices.Clone(files), func(file history.File) bool { return prefix == "" || !strings.HasPrefix(file.ID, prefix) })
	switch len(files) {
	case 0:
		return past{}, nil
	case 1:
		run, _ := files[0].Read() // the hosts have all that is needed
		return past{files[0].ID, run}, nil
	}
	return past{}, fmt.Errorf("the IDs of %d runs start with %q; type more of it", len(files), prefix)
}

// latest returns the last run that may have changed something, with the given inventory or else from this directory.
// An undo that has not succeeded stands for its own run, so that the same command finishes it.
func (f *undoFlags) latest(files []history.File) (past, error) {
	for _, file := range files {
		run, err := file.Read()
		if err != nil {
			continue
		}
		isOurs := f.inventory.Files == nil && isHere(run) || f.inventory.Files != nil && f.hasInventoryOf(run)
		if !isOurs {
			continue
		}
		unfinished := run.Undoes != "" && !run.Check && (run.State != record.Ended || run.Status != 0)
		switch {
		case unfinished:
			undone, _ := lookUp(files, run.Undoes)
			if undone.run == nil && f.inventory.Files == nil {
				f.inventory.Files = run.Inventory
			}
			return past{run.Undoes, undone.run}, nil
		case run.MayHaveChanged() && !isShellCommand(run):
			return past{file.ID, run}, nil
		}
	}
	return past{}, nil
}

// isShellCommand reports whether a run is "hrun exec" with a command, of which nothing can be undone. People
// look at their hosts with it before they undo.
func isShellCommand(run *record.Run) bool {
	verb := slices.IndexFunc(run.Command, func(word string) bool { return word == "exec" || isApplyOrUndo(word) })
	if verb < 0 || run.Command[verb] != "exec" {
		return false
	}
	given := adhoc.ExecCommand().Flags()
	given.ParseErrorsAllowlist.UnknownFlags = true
	if given.Parse(run.Command[verb+1:]) != nil {
		return false
	}
	module := given.Lookup("module-name").Value.String()
	return slices.Contains([]string{"", "command", "shell", "raw", "script"}, module[strings.LastIndexByte(module, '.')+1:])
}

func isApplyOrUndo(word string) bool {
	return word == "apply" || word == "undo" || strings.HasSuffix(word, "-playbook")
}

func isHere(run *record.Run) bool { return paths.Real(run.Dir) == paths.Real(".") }

func (f *undoFlags) hasInventoryOf(run *record.Run) bool {
	return slices.EqualFunc(f.inventory.Files, run.Inventory, func(a, b string) bool { return a == b || paths.Real(a) == paths.Real(b) })
}

// adopted are the flags that decide how hosts are reached.
func adopted() []string {
	return strings.Fields(`user private-key ask-pass jump ssh-config connection timeout become become-user become-method
		ask-become-pass become-password-file vault-password-file vault-id ask-vault-pass extra-vars`)
}

// flagsOf parses an earlier command line. It returns nil unless that is an apply or an undo.
func flagsOf(words []string) *pflag.FlagSet {
	verb := slices.IndexFunc(words, isApplyOrUndo)
	earlier := apply.Command(false).Flags()
	earlier.AddFlagSet(Command().Flags())
	earlier.ParseErrorsAllowlist.UnknownFlags = true
	if verb < 0 || earlier.Parse(words[verb+1:]) != nil {
		return nil
	}
	return earlier
}

// adopt takes those flags from an earlier command line, unless they are given, and its playbooks for their group_vars.
func (f *undoFlags) adopt(in *invocation.Invocation, words []string) {
	earlier := flagsOf(words)
	if earlier == nil {
		return
	}
	for _, name := range adopted() {
		if flag := earlier.Lookup(name); flag.Changed && !f.all.Changed(name) {
			for _, value := range usable(flag) {
				_ = f.all.Set(name, value) // the same flag has accepted it
			}
		}
	}
	for _, name := range earlier.Args() {
		if in.Config.Catalog.IsPlaybook(name) && exists(name) {
			f.inventory.Playbooks = append(f.inventory.Playbooks, name)
		}
	}
}

// usable returns the values of a flag, without those that the history has masked and the files of -e that are gone.
func usable(flag *pflag.Flag) []string {
	values := []string{flag.Value.String()}
	if list, ok := flag.Value.(pflag.SliceValue); ok {
		values = list.GetSlice()
	}
	return slices.DeleteFunc(values, func(value string) bool {
		file, isFile := extravars.File(value)
		return strings.Contains(value, secret.Placeholder) || flag.Name == "extra-vars" && isFile && !exists(file)
	})
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// hostsOf returns those that a run has reached. It warns of those that the inventory lacks.
func (f *undoFlags) hostsOf(in *invocation.Invocation, inv *inventory.Inventory, p past) (hosts []inventory.Host) {
	var gone []string
	for _, name := range p.reached() {
		host, listed := inv.Host(name)
		switch {
		case listed:
			hosts = append(hosts, host)
		case name == "localhost":
			local, _ := f.inventory.Match(in, inv, name) // it always matches
			hosts = append(hosts, local...)
		default:
			gone = append(gone, name)
		}
	}
	if gone != nil && hosts != nil {
		in.Warn("run " + p.id + " also had hosts that the inventory lacks, and is not undone there: " + joined(gone))
	}
	return hosts
}

// reached returns the names of the run's hosts, with those that it has delegated to.
func (p past) reached() (names []string) {
	for _, h := range p.run.Hosts {
		c := h.Counts
		if !c.Unreachable || c.OK+c.Changed+c.Failed+c.Rescued > 0 {
			names = append(names, h.Name)
		}
	}
	for _, e := range slices.Concat(p.run.Entries, p.run.Unfinished) {
		if name := delegate(e.Event); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// usedRoot reports whether the run has written to root's record on a host.
func (p past) usedRoot(host string) (used, known bool) {
	if p.run == nil {
		return false, false
	}
	return slices.Contains(p.run.AsRoot, host), p.run.AsRoot != nil
}

// changed returns the hosts on which the run is known to have changed something itself.
func (p past) changed() map[string]bool {
	hosts := map[string]bool{}
	if p.run != nil {
		for _, e := range p.run.Entries {
			hosts[e.Host] = hosts[e.Host] || e.Result == report.Changed && e.Steps != nil && delegate(e.Event) == ""
		}
	}
	return hosts
}

// delegate returns the host that has run a task for another one, or "".
func delegate(e report.Event) string {
	title, isDelegated := strings.CutPrefix(e.Task, "-> ")
	if !isDelegated {
		return ""
	}
	name, _, _ := strings.Cut(title, ": ")
	return name
}

func joined(names []string) string { return strings.Join(names, ", ") }
