package project

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// ShortName returns the name of a module without its collection, if hrun may have the
// modules of that collection.
func ShortName(action string) string {
	for _, collection := range []string{
		"ansible.builtin.", "ansible.legacy.", "ansible.posix.", "ansible.mysql.",
		"community.general.", "community.mysql.", "community.postgresql.", "community.crypto.",
	} {
		if name, ok := strings.CutPrefix(action, collection); ok && !strings.Contains(name, "{") {
			return name[strings.LastIndex(name, ".")+1:] // community.general once had subdirectories
		}
	}
	return action
}

// call sets the module and the arguments of a task, and reports whether they are valid.
func (ld *load) call(t *Task, action value.Entry, args value.Node) bool {
	given := []value.Node{action.Value}
	t.Action = action.Key
	if action.Key == "action" || action.Key == "local_action" {
		t.Action, given = ld.splitAction(action)
		if t.Action == "" {
			return false
		}
	}
	if action.Key == "local_action" {
		t.DelegateTo = &value.Node{Place: action.Place, Kind: value.Text, Text: "localhost"}
	}
	t.Module = ShortName(t.Action)
	if args.Kind != value.Null && (args.IsTemplate() || ld.is(value.Mapping, "args", args)) {
		t.Args = []value.Node{args}
	}
	for _, n := range given {
		if !ld.addArgs(t, n) {
			return false
		}
	}
	for i, n := range t.Args {
		if isCommand(t.Module) && has(n, "warn") {
			ld.warn(warning.AnsibleVersion.Labelf("%s: Ansible has removed the argument warn, and it has no effect", get(n, "warn").Place))
			t.Args[i] = without(n, "warn")
		}
	}
	return true
}

// splitAction returns the module that action or local_action names, and its arguments.
func (ld *load) splitAction(action value.Entry) (name string, args []value.Node) {
	line, strongest := action.Value, value.Node{}
	if line.Kind == value.Mapping {
		line, args, strongest = get(line, "module"), []value.Node{without(line, "module", "args")}, get(line, "args")
	}
	words, err := splitWords(line.Text)
	if err != nil {
		ld.fail(line.Place, "%w", err)
		return "", nil
	}
	if !isText(line) || len(words) == 0 {
		ld.fail(action.Place, "%s names no module", action.Key)
		return "", nil
	}
	name, line.Text = line.Text[words[0].start:words[0].end], strings.TrimLeft(line.Text[words[0].end:], " \n")
	return name, append(args, line, strongest)
}

func (ld *load) addArgs(t *Task, n value.Node) bool {
	switch {
	case n.Kind == value.Null || isText(n) && n.Text == "":
		return true
	case n.Kind == value.Mapping:
		t.Args = append(t.Args, n)
		return true
	case !isText(n):
		ld.fail(n.Place, "the arguments of %s must be a mapping or text, not %s", t.Action, describe(n))
		return false
	}
	args, err := ParseFreeForm(t.Module, n.Text, n.Place)
	if err != nil {
		ld.fail(value.Place{}, "%w", err)
		return false
	}
	t.KeyValue = true
	if n.Kind == value.Verbatim {
		args = verbatim(args)
	}
	if rest := get(args, FreeForm); rest.IsTemplate() && strings.HasPrefix(rest.Text, "{") && !takesFreeForm(t.Module) {
		written := slices.IndexFunc(t.Args, func(n value.Node) bool { return !n.IsTemplate() }) // these win, but other templates do not
		if written < 0 {
			written = len(t.Args)
		}
		t.Args, args = slices.Insert(t.Args, written, rest), without(args, FreeForm)
	}
	if len(args.Pairs) > 0 {
		t.Args = append(t.Args, args)
	}
	return true
}

// takesFreeForm reports whether a module has an argument without a key. For the others, a
// template in its place gives all arguments.
func takesFreeForm(module string) bool {
	switch module {
	case "include", "include_tasks", "import_tasks", "include_role", "import_role", "include_vars", "meta":
		return true
	}
	return isCommand(module)
}

// isCommand reports whether a module's free-form text is a command line.
func isCommand(module string) bool {
	switch strings.TrimPrefix(module, "ansible.windows.") {
	case "command", "shell", "raw", "script", "win_command", "win_shell":
		return true
	}
	return false
}
