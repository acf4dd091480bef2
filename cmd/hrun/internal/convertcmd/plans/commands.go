package plans

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/launch"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// process is a command, whichever task runs it.
type process struct {
	line, directory, user string
	shell, input          string // may be empty
	exports               sh.Script
}

func exportsOf(plain map[string]string, secrets map[string]sh.Secret) (script sh.Script) {
	for _, name := range slices.Sorted(maps.Keys(plain)) {
		script += login.Export(name, plain[name])
	}
	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		script += login.Export(name, secrets[name].Reveal())
	}
	return script
}

// commandOf returns what a task or an action runs, if it is a command.
func commandOf(work any) (p process, ok bool) {
	switch w := work.(type) {
	case command.Run:
		return process{string(w.Script), w.Directory, w.User, "", w.Input.Reveal(), exportsOf(w.Environment, w.SecretEnvironment)}, true
	case command.Command:
		return process{string(w.Script), w.Directory, w.User, "", w.Input.Reveal(), exportsOf(w.Environment, w.SecretEnvironment)}, true
	case command.Action:
		return process{string(w.Script), w.Directory, w.User, "", "", exportsOf(w.Environment, w.SecretEnvironment)}, true
	case command.Exec:
		if len(w.Args) > 0 {
			w.Line = string(sh.Cmd(w.Args[0], w.Args[1:]...))
		} else if words, err := shellwords.Split(w.Line, false); w.Shell == "" && err == nil && len(words) > 0 {
			w.Line = string(sh.Cmd(words[0], words[1:]...))
		}
		return process{line: w.Line, directory: w.Directory, shell: w.Shell, exports: exportsOf(w.Environment, nil)}, true
	case launch.Process: // of a module
		return process{line: w.Declared.Line, directory: w.Directory, shell: w.Declared.Shell, input: w.Declared.Input}, true
	}
	return p, false
}

func (r reader) command(p process) {
	how := "run"
	if p.directory != "" {
		how += " in " + p.directory
	}
	if user := cmp.Or(p.user, r.Account); user != "" {
		how += " as " + user
	}
	if p.shell != "" && p.shell != "/bin/sh" {
		how += " with " + p.shell
	}
	res := r.resource(subject{commandKind, canonical(p.line)})
	environment := slices.Compact(slices.Sorted(strings.Lines(string(r.exports + p.exports))))
	for name, text := range map[string]string{"environment": strings.Join(environment, ""), "input": p.input} {
		if text != "" {
			res.attributes[name] = attribute{value: res.attributes[name].value + effect.Text(text).SHA256, secret: true}
		}
	}
	res.then(change, how)
	if r.Waiting {
		res.doubt(whyWaits)
	}
}

// literal matches a command that consists only of words, with nothing to expand.
var literal = lazyregexp.New(`^(?:[\w@%+=:,./ -]|'[^']*'|\\'|"[^"$\x60\\]*")*$`)

// canonical returns one spelling of a command whose words can be quoted in several ways.
func canonical(line string) string {
	line = strings.TrimSpace(line)
	words, err := shellwords.Split(line, false)
	switch {
	case err != nil || len(words) == 0 || !literal().MatchString(line):
		return line
	case len(words) == 3 && words[0] == "/bin/sh" && words[1] == "-c":
		return canonical(words[2])
	}
	return string(sh.Cmd(words[0], words[1:]...))
}
