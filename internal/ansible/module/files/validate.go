package files

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// validatorArg returns the argument validate as a command that takes the path of a file, or "". Saved
// plans have digests of its text.
func validatorArg(c *module.Call) sh.Script {
	command := c.String("validate")
	if command == "" {
		return ""
	}
	words, err := shellwords.Split(command, false)
	switch {
	case !strings.Contains(command, "%s"):
		c.Invalid("validate must contain %%s: %s", command)
	case err != nil:
		c.Invalid("validate: %w", err)
	}
	line := sh.Script("env")
	for _, word := range words {
		line += " "
		for i, part := range strings.Split(word, "%s") {
			line += module.If(i > 0, `"$1"`) + login.Word(strings.ReplaceAll(part, "%%", "%"))
		}
	}
	return "validate() { " + line + ` || { rc=$?; echo "` + rejection + `$rc"; return $rc; }; }; validate`
}

// rejection and the exit status end the standard output of a script that has failed because of its
// validator. The status and the rest of the output are then the validator's.
const rejection = "failed to validate: rc:"

// validating returns the script that runs a validator as a task's own command would run. The
// login's PATH may lack env(1), so a function stands in for it.
func validating(validator sh.Script, umask uint32) sh.Script {
	if validator == "" {
		return ""
	}
	return sh.Script(fmt.Sprintf("umask %03o\n", umask)) + login.Directory + `said=$(env() { (exec "$@"); }
` + login.Environment + login.PythonLocale + validator + ` "$candidate") && exit
rc=$?
printf '%s\n' "$said"
exit $rc`
}

// rejected returns the validator's standard output, if it is why a task has failed.
func rejected(o module.Outcome) (stdout string, ok bool) {
	return strings.CutSuffix(o.Stdout, fmt.Sprintf("%s%d\n", rejection, o.Status))
}
