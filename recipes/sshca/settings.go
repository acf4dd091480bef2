package sshca

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// readSettings stores the configuration as sshd would read it now, for [setting].
const readSettings sh.Script = `settings=$(sshd -T) || exit 2
set -f; IFS='
'
`

// setting returns a script that sets $value to the value of a keyword. OpenSSH
// prints keywords in lower case before 10.4 and in mixed case since, and leaves out
// some of those whose value is "none".
func setting(keyword string) sh.Script {
	var anyCase strings.Builder
	for _, letter := range strings.ToLower(keyword) {
		anyCase.WriteString("[" + strings.ToUpper(string(letter)) + string(letter) + "]")
	}
	return `value=none
for line in $settings; do case $line in ` + sh.Script(anyCase.String()) + `' '*) value=${line#* } ;; esac; done
`
}
