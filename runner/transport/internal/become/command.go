package become

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/language"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// words is the command. It skips the question, and needs no other program if the login
// user is the right one.
// No word may hold what quotes do not keep from every login shell.
func (s *attempt) words() []string {
	arrived := s.same()
	if s.always {
		arrived = "false"
	}
	script := fmt.Sprintf(`read -r question; if %s; then %s; exec sh; fi; shift; %s; `, arrived, s.mark(ready), s.mark(asking))
	script += untranslated
	command := s.command()
	if s.attends() && s.terminal {
		command = slices.Concat([]string{"sh", "-c", s.announce() + `; exec "$@"`, "sh"}, command)
	} else if s.attends() {
		script += s.announce() + "; "
	}
	switch {
	case s.typed():
		script, command = script+typist, inTerminal(command)
	case s.terminal:
		script, command = script+withScript+`exec "$@" </dev/null >&2`, inTerminal(command)
	default:
		script += `exec "$@"`
	}
	return slices.Concat([]string{"sh", "-c", script, "sh", s.user, "env"}, command)
}

// untranslated makes the messages those that classify knows, unless they are already.
const untranslated = `case ${LANGUAGE-}/${LC_ALL:-${LC_MESSAGES:-${LANG-}}} in /|/C|/C.*|/POSIX|/en_US*) ;; ` +
	`*) export LANGUAGE="` + language.Untranslated + `${LANGUAGE:+:$LANGUAGE}" ;; esac; `

// command returns the method's program with its arguments.
func (s *attempt) command() []string {
	run := s.mark(ready) + "; exec sh"
	if s.terminal { // scripts must not find the terminal, or they could wait for it
		run = s.mark(ready) + "; command -v setsid >/dev/null || exec sh; setsid sh; exit"
	}
	how := []string{"-n"}
	switch s.method {
	case "su": // the user's own shell runs this, whatever its family
		return slices.Concat(s.exe, s.flags, []string{s.user, "-c", `exec sh -c "` + run + `"`})
	case "doas":
		if s.terminal {
			how = nil
		}
	default:
		if s.attends() {
			how = []string{"-S", "-p", s.prompt()}
		}
	}
	return slices.Concat(s.exe, how, interactive(s.flags), []string{"-u", s.user, "--", "sh", "-c", run})
}

// switches matches a group of short options of sudo or doas that take no value.
var switches = lazyregexp.New(`^-[ABEHPSbikns]+$`)

// interactive returns the flags without -n. Ansible's default flags have it, so it is often
// written even where a password is needed.
func interactive(flags []string) (kept []string) {
	for _, flag := range flags {
		if switches().MatchString(flag) {
			flag = strings.ReplaceAll(flag, "n", "")
			if flag == "-" {
				continue
			}
		}
		if flag != "--non-interactive" {
			kept = append(kept, flag)
		}
	}
	return kept
}

// typist runs script(1), and types one line of the input into its terminal: the password.
// What the terminal shows goes to standard error. head runs in the background, so that it
// is not waited for if there is no prompt.
const typist = withScript + `{ head -n 1 <&3 2>/dev/null 4>&- 5>&- & } | "$@" >&2`

// withScript makes sure of script(1), and saves SHELL and the three streams for [inTerminal].
const withScript = `command -v script >/dev/null || { echo a tty is required >&2; exit 1; }; export hrun_shell="${SHELL-}"; exec 3<&0 4>&1 5>&2; `

// inTerminal returns the arguments of env(1) that run script(1). The command gets a controlling
// terminal but keeps the three streams, so the shell's bytes pass unchanged. Its words are
// variables, which need no quoting. It inherits none of those.
func inTerminal(command []string) []string {
	words, values, names := []string{"SHELL=/bin/sh"}, "", ""
	for i, word := range command {
		words = append(words, fmt.Sprintf("hrun_%d=%s", i, word))
		values += fmt.Sprintf(` "$hrun_%d"`, i)
		names += fmt.Sprintf(" hrun_%d", i)
	}
	line := "set --" + values + `; SHELL=$hrun_shell; [ -n "$SHELL" ] || unset SHELL; unset hrun_shell` + names + `; "$@" `
	return append(words, "script", "-q", "-e", "-c", line+"<&3 >&4 2>&5 3<&- 4>&- 5>&-; exit", "/dev/null")
}
