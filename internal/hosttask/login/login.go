// Package login gives scripts the surroundings that Ansible's modules have: the login's
// directory and environment, and arguments in which ~ and $NAME are expanded.
package login

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Directory changes to the login directory, or to the user's home if that is not allowed.
const Directory sh.Script = `cd "${hrun_login:-$HOME}" 2>/dev/null || cd "$HOME" 2>/dev/null || cd /
`

// Environment undoes hrun's settings of LC_ALL and PATH, unless the task has replaced them.
// Afterwards, hrun's usual tools may not be in PATH. In a task's field, use [StoredEnvironment].
const Environment = withoutTools + `case $PATH in "${hrun_path:-none}":*) PATH=$hrun_path ;; esac
` + StoredEnvironment

const withoutTools sh.Script = `PATH=${PATH#"${hrun_tools-}"}; unset hrun_tools
`

// PythonLocale follows [Environment] for a program that Ansible starts from Python.
const PythonLocale sh.Script = runas.PythonLocale

// A module's script has the login's PATH, but its locale is C. These go in front of a command whose
// program Ansible's module starts too. Outside a playbook's shell they have no effect.
const (
	// Start gives the program the login's environment. Its messages may be translated.
	Start sh.Script = "${hrun_start-} "

	// Parsable is [Start] for the modules that choose a locale without translations.
	Parsable sh.Script = "${hrun_parsable-} "
)

// These scripts go into the fields of tasks, and saved plans have digests of those, so their
// text must never change. The task passes them through [Complete] before it runs them.
const (
	// KeepTools follows a task's own setting of PATH. It appends the directories of the tools
	// that scripts need, which [Environment] removes again.
	KeepTools sh.Script = `hrun_path=$PATH PATH=$PATH:` + runas.SystemPath + "\n"

	// StoredEnvironment stands for [Environment].
	StoredEnvironment sh.Script = `if [ "${LC_ALL-}" != C ]; then :
elif [ -n "${hrun_locale-}" ]; then LC_ALL=$hrun_locale
else unset LC_ALL
fi
case $PATH in "` + runas.SystemPath + `:${hrun_path-}" | "${hrun_path-}:` + runas.SystemPath + `") PATH=$hrun_path ;; esac
unset hrun_login hrun_locale hrun_path OLDPWD
`

	// StoredWithoutTools is the form of [StoredEnvironment] that npm and synchronize store.
	StoredWithoutTools = withoutTools + StoredEnvironment
)

// Complete makes [KeepTools] and [StoredEnvironment] in a script work with the PATH of a playbook's
// shell, which on a Mac starts with hrun_tools, the substitutes for Linux tools. None of these texts
// has a single quote, so this also works in a nested, quoted script.
func Complete(stored sh.Script) sh.Script {
	s := strings.ReplaceAll(string(stored), string(KeepTools), string(KeepTools)+`PATH=${hrun_tools-}$PATH; eval "${hrun_enter-}"`+"\n")
	return sh.Script(strings.ReplaceAll(s, string(StoredEnvironment), string(Environment+functions)))
}

// functions defines the functions again that bash has imported from the login, such as module.
const functions sh.Script = `[ -z "${hrun_functions-}" ] || command eval "$hrun_functions"
`

// UnderPython adds [PythonLocale] to a script that [Complete] has returned.
func UnderPython(s sh.Script) sh.Script {
	return sh.Script(strings.ReplaceAll(string(s), string(Environment), string(Environment+PythonLocale)))
}

var (
	tilde    = lazyregexp.New(`^~([A-Za-z_][A-Za-z0-9_.-]*)?(/|$)`)
	variable = lazyregexp.New(`\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)\})`)
	pattern  = lazyregexp.New(`[^*?\[\]!-]+`)
)

// Word returns text as one shell word, with a leading ~ and environment variables expanded
// on the host. As in Python, unknown users and variables stay as they are.
func Word(text string) sh.Script {
	if text == "" {
		return "''"
	}
	return expand(text, sh.Quote)
}

// Glob is like [Word], but the shell also expands *, ? and [...] to the matching paths.
func Glob(text string) sh.Script {
	return expand(text, func(s string) string { return pattern().ReplaceAllStringFunc(s, sh.Quote) })
}

func expand(text string, quote func(string) string) sh.Script {
	word := tilde().FindString(text)
	text = text[len(word):]
	for text != "" {
		at := variable().FindStringIndex(text)
		if at == nil {
			return sh.Script(word + quote(text))
		}
		if at[0] > 0 {
			word += quote(text[:at[0]])
		}
		reference := text[at[0]:at[1]]
		name := strings.Trim(reference, "${}")
		// The shell's own variables, such as RANDOM, are not part of the environment.
		word += `"$(case $(export -p) in (*"export ` + name + `="*) printf %s "$` + name + `" ;; (*) printf %s '` + reference + `' ;; esac)"`
		text = text[at[1]:]
	}
	return sh.Script(word)
}

// Resources returns the path or the tree that an argument names. If only the host knows where that
// is, it may be any path.
func Resources(kind effect.Kind, name string) []effect.Resource {
	if name != "" && (!path.IsAbs(name) || variable().MatchString(name)) {
		return effect.Path.All()
	}
	return kind.Of(name)
}

// Umask restores the login's umask, which a playbook's shell already has.
const Umask sh.Script = `umask "${hrun_umask:-022}"
`

// Export sets a variable for the programs that a script starts. The name must be an identifier.
// The script has to pass through [Complete].
func Export(name, value string) sh.Script {
	script := "export " + sh.Script(name) + "=" + sh.Word(value) + "\n"
	switch name {
	case "LC_ALL": // or commands would mistake C for hrun's own setting
		script += "hrun_locale=$LC_ALL\n"
	case "PATH":
		script += KeepTools
	}
	return script
}

// Exports sets variables, and leaves out those whose names are not identifiers.
func Exports(variables map[string]string) (script sh.Script) {
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		if IsName(name) {
			script += Export(name, variables[name])
		}
	}
	return Complete(script)
}

var identifier = lazyregexp.New(`^[A-Za-z_]\w*$`)

// IsName reports whether a text can be the name of a variable.
func IsName(text string) bool { return identifier().MatchString(text) }
