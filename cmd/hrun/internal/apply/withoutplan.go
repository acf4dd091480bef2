package apply

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// withoutPlan tells how to do a plan's work without it. Names are the plan's recipes, and extra the -e
// arguments that it has withheld.
func withoutPlan(in *invocation.Invocation, f *applyFlags, names []string, saved plan.Plan, extra []string, given *pflag.FlagSet) string {
	dir, config := f.inventory.Project()
	moves := dir != "" && paths.Real(dir) != paths.Real(".")
	args := slices.Clone(names)
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				args = append(args, flag, value)
			}
		}
	}
	add("-i", f.inventory.Files...)
	add("--limit", saved.Limit)
	add("--tags", strings.Join(saved.Tags, ","))
	add("--skip-tags", strings.Join(saved.SkipTags, ","))
	add("--stage", saved.Stages...)
	add("-e", saved.Extra...)
	var secret []string
	for _, assignment := range extra {
		if path, file := extravars.File(assignment); file {
			add("-e", "@"+paths.Abs(path))
			continue
		}
		set, _ := extravars.Names(assignment) // it has been parsed before
		for _, name := range set {
			add("-e", name+"=...")
		}
		secret = append(secret, set...)
	}
	if saved.Prune {
		args = append(args, "--prune")
	}
	for _, name := range saved.PrunePaths {
		add("--prune-path", name)
	}
	if saved.Verbosity > 0 {
		args = append(args, "--verbose="+strconv.Itoa(saved.Verbosity))
	}
	command := in.Name + " " + string(sh.Cmd("apply", append(args, repeatedFlags(given, moves)...)...))
	// The environment of the plan's run may have named another file.
	if named := in.Config.Getenv("ANSIBLE_CONFIG"); config != "" && paths.Real(config) != paths.Real(cmp.Or(named, filepath.Join(dir, "ansible.cfg"))) {
		command = "ANSIBLE_CONFIG=" + sh.Quote(paths.Abs(config)) + " " + command
	}
	if moves {
		command = "(cd " + sh.Quote(dir) + " && " + command + ")"
	}
	text := "To finish, apply without the plan. That starts over, so commands may run again:\n  " + command + "\n"
	if secret != nil {
		text += "Replace ... with the value of " + strings.Join(secret, ", ") + ".\n"
	}
	return text
}

// repeatedFlags returns the given flags that also apply without a plan. If the command moves to another
// directory, their files are absolute.
func repeatedFlags(given *pflag.FlagSet, moves bool) (args []string) {
	given.Visit(func(flag *pflag.Flag) {
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			switch flag.Name {
			case "inventory", "extra-vars", "verbose", "unsigned", "finish", "strict-plan", "report":
				return
			case "become-password-file", "private-key", "ssh-config", "vault-password-file":
				value = absoluteIf(moves, value)
			case "vault-id":
				label := value[:strings.IndexByte(value, '@')+1]
				value = label + absoluteIf(moves, value[len(label):])
			}
			if value == "true" && flag.NoOptDefVal == value {
				args = append(args, "--"+flag.Name)
			} else {
				args = append(args, "--"+flag.Name+"="+value)
			}
		}
	})
	return args
}

// absoluteIf does not change a value that is not a file, such as "none" or "prompt".
func absoluteIf(moves bool, path string) string {
	if moves && paths.FirstExisting([]string{path}) != "" {
		return paths.Abs(path)
	}
	return path
}
