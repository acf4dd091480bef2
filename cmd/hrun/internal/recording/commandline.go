package recording

import (
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// masked returns the command line and the inventories without secrets, and the values of -e that
// it took for secrets. The run itself masks only those whose type says so.
func masked(in *invocation.Invocation, o Options) (command, inventory []string, secrets *secret.Set) {
	command, secrets = in.CommandLine(), &secret.Set{}
	for _, assignment := range o.Extra {
		if path, file := extravars.File(assignment); file {
			addFromFile(path, secrets)
			continue
		}
		shown := o.maskAssignment(assignment, secrets)
		for i, word := range command {
			if flag, ok := strings.CutSuffix(word, assignment); ok && (flag == "" || flag[0] == '-') {
				command[i] = flag + shown
			}
		}
	}
	for i, word := range command {
		command[i] = secrets.Text(in.Masked(word))
	}
	for _, source := range o.Inventory {
		if !strings.Contains(source, ",") { // a list of hosts
			source = paths.Abs(source)
		}
		inventory = append(inventory, redact.Text(in.Masked(source)))
	}
	return redact.Args(command), inventory, secrets
}

// addFromFile adds the values in a file of -e whose names suggest a secret. Short ones are more
// likely settings such as token_ttl, and would mask unrelated text.
func addFromFile(file string, secrets *secret.Set) {
	const shortest = 6
	for path, text := range extravars.LeavesOfFile(file) {
		if len(text) >= shortest && text != secret.Placeholder && slices.ContainsFunc(strings.Split(path, extravars.Separator), redact.IsName) {
			secrets.Add(text)
		}
	}
}

// maskAssignment returns an argument of -e as it may be shown, and adds its secrets to the set. One
// that has any is rebuilt as KEY=VALUE pairs, since its quotes and escapes could disguise them.
func (o Options) maskAssignment(assignment string, secrets *secret.Set) string {
	leaves, err := extravars.LeavesOf(assignment)
	if err != nil {
		return secret.Placeholder
	}
	var pairs []string
	private := false
	for _, path := range slices.Sorted(maps.Keys(leaves)) {
		keys, text := strings.Split(path, extravars.Separator), leaves[path]
		_, isSwitch := value.ParseBool(text)
		if text != "" && (!isSwitch && slices.ContainsFunc(keys, redact.IsName) || o.IsSecret != nil && o.IsSecret(keys)) {
			secrets.Add(text)
			text, private = secret.Placeholder, true
		}
		pairs = append(pairs, strings.Join(keys, ".")+"="+text)
	}
	if !private {
		return assignment
	}
	return strings.Join(pairs, " ")
}
