package bridge

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// style is how a module gets its arguments.
type style int

const (
	needsAnsible style = iota // it imports Ansible's module_utils
	compiled                  // in a file of JSON
	wantsJSON                 // the same, for a script
	embedsJSON                // in place of a marker in its text
	oldStyle                  // in a file of key=value
)

const argumentsMarker = "<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>"

var importsAnsible = lazyregexp.New(`(?m)^\s*(from|import) +(ansible\.module_utils|ansible_collections\.|\.+module_utils)|<<INCLUDE_ANSIBLE_MODULE_COMMON>>`)

func styleOf(body []byte) style {
	switch {
	case bytes.IndexByte(body[:min(len(body), 1024)], 0) >= 0:
		return compiled
	case importsAnsible().Match(body) || !bytes.HasPrefix(body, []byte("#!")):
		return needsAnsible
	case bytes.Contains(body, []byte(argumentsMarker)):
		return embedsJSON
	case bytes.Contains(body, []byte("WANT_JSON")):
		return wantsJSON
	}
	return oldStyle
}

// standalone runs a module that needs no Ansible, in one round trip.
func standalone(file string, t Task, r relay, scope Scope) (any, error) {
	body, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	switch {
	case t.Async > 0:
		return nil, fmt.Errorf("%s cannot run in the background; remove poll: 0", t.Name)
	case t.Check && !bytes.Contains(body, []byte("_ansible_check_mode")): // it would make its changes
		return jinja.DictOf("skipped", true, "msg", "the module has no check mode"), nil
	}
	s := styleOf(body)
	if s == needsAnsible {
		return nil, fmt.Errorf("%s has changed during the run", file)
	}
	arguments, err := argumentsFor(s, t)
	if err != nil {
		return nil, err
	}
	program := sh.Script(`"$hrun_copy"/`) + sh.Word(filepath.Base(file))
	command := program + ` "$hrun_copy/.arguments"`
	if s == embedsJSON {
		body, arguments, command = bytes.ReplaceAll(body, []byte(argumentsMarker), arguments), nil, program
	}
	if s != compiled {
		interpreter, err := interpreterOf(body, t.Target, scope)
		if err != nil {
			return nil, err
		}
		command = interpreter + " " + command
	}
	e, err := r.run(relayed{Script: login.ProgramDirectory + `trap 'rm -rf "$hrun_copy"' 0
trap 'exit 143' HUP TERM PIPE
` + sh.Feed(body, "cat >"+program) + " && chmod 700 " + program + " || exit\n" +
		sh.Feed(arguments, `cat >"$hrun_copy/.arguments"`) + " || exit\n" +
		sh.Subshell(login.Directory+login.Environment+"exec "+command)})
	if err != nil {
		return nil, err
	}
	return resultIn(e, scope), nil
}

// argumentsFor returns the arguments of a task, and those by which Ansible describes the run.
func argumentsFor(s style, t Task) ([]byte, error) {
	all := jinja.DictOf("_ansible_check_mode", t.Check, "_ansible_diff", t.Diff, "_ansible_no_log", t.NoLog,
		"_ansible_debug", false, "_ansible_verbosity", int64(0), "_ansible_module_name", t.Name)
	for key, v := range t.Arguments.All {
		if !strings.HasPrefix(fmt.Sprint(key), "_ansible_") { // no argument turns check mode off
			all.Set(key, v)
		}
	}
	if s != oldStyle {
		text, err := jinja.ToJSON(all)
		return []byte(text), err
	}
	var line []byte
	for key, v := range all.All {
		text, err := jinja.String(v)
		name := fmt.Sprint(key)
		if err == nil && !plainName().MatchString(name) { // such modules often source the file
			err = fmt.Errorf("%q is not a valid name for an argument", name)
		}
		if err != nil {
			return nil, err
		}
		line = fmt.Appendf(line, "%s=%s ", name, sh.Quote(text))
	}
	return line, nil
}

var plainName = lazyregexp.New(`^[\w.-]+$`)

// interpreterOf returns the words that run a script: those of its first line, unless a variable
// such as ansible_perl_interpreter names another program.
func interpreterOf(body []byte, target Target, scope Scope) (sh.Script, error) {
	line, _, _ := bytes.Cut(body[len("#!"):], []byte("\n"))
	words := strings.Fields(string(line))
	if len(words) == 0 {
		return "", errors.New("the first line of the module names no interpreter")
	}
	var options sh.Script
	for _, word := range words[1:] {
		options += " " + sh.Word(word)
	}
	name := path.Base(words[0])
	variable := []string{"ansible_" + name + "_interpreter"}
	if target.Delegated {
		variable = []string{"ansible_delegated_vars", target.Name, variable[0]}
	}
	v, _, err := scope.Variable(variable)
	switch chosen, _ := v.(string); {
	case err != nil:
		return "", err
	case chosen != "" && !strings.HasPrefix(chosen, "auto"):
		return sh.Script(chosen) + options, nil // it may have options of its own
	case name == "python":
		return `"$(command -v python3 || echo ` + sh.Word(words[0]) + `)"` + options, nil
	}
	return sh.Word(words[0]) + options, nil
}

// resultIn returns the JSON object that a module has printed, perhaps among other lines.
func resultIn(e output, scope Scope) *jinja.Dict {
	rest := e.stdout
	for rest != "" && !strings.HasPrefix(strings.TrimSpace(rest), "{") {
		_, rest, _ = strings.Cut(rest, "\n")
	}
	var raw json.RawMessage
	_ = json.NewDecoder(strings.NewReader(rest)).Decode(&raw) // then it stays empty
	v, err := jinja.FromJSON(string(raw))
	printed, ok := v.(*jinja.Dict)
	if err != nil || !ok {
		return jinja.DictOf("failed", true, "msg", "the module has printed no JSON object", "rc", int64(e.status), "module_stdout", e.stdout, "module_stderr", e.stderr)
	}
	registered, _ := printed.Lookup("_ansible_new_secrets")
	secrets, _ := jinja.List(registered)
	for _, secret := range secrets {
		scope.Mask(fmt.Sprint(secret))
	}
	result := &jinja.Dict{}
	for key, item := range printed.All {
		if warnings, _ := jinja.List(item); key == "warnings" {
			for _, warning := range warnings {
				scope.Warn(fmt.Sprint(warning))
			}
		} else if !strings.HasPrefix(fmt.Sprint(key), "_ansible_") {
			result.Set(key, item)
		}
	}
	return result
}
