package wire

import (
	"fmt"

	"github.com/hrun-dev/hrun/runner/internal/session/filebatch"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A shell keeps a variable for each probe. dash and BusyBox search them in 39 lists, and go
// through all of them whenever they start a program. So with thousands of probes, questions
// and long series run in a new shell, which keeps their cost linear.

const (
	manyProbes = 1000 // probes
	longSeries = 50   // files
)

// Holds tells the batch how many probes the shell will have defined.
func (b *Batch) Holds(probes int) { b.hasManyProbes = probes > manyProbes }

// newShell defines "_sh SCRIPT". A printf that is not built in may refuse a long script.
func newShell() string {
	return fmt.Sprintf(`_sh() {
  { printf '_N=%%s _tag=%%s\n{ %%s\n} </dev/null\n' "${_N-}" "${_tag-}" "$1" || echo 'exit %d'; } |
    hrun_state=$hrun_state hrun_ahead=$hrun_ahead hrun_umask=$hrun_umask hrun_enter=${hrun_enter-} \
    hrun_login=$hrun_login hrun_locale=$hrun_locale hrun_path=$hrun_path sh
}
`, filebatch.Declined)
}

// asked returns the program for questions, as a word. Their answers go to the shell function.
func (b *Batch) asked(function string, questions []question) string {
	program := answering + questionProgram(function, questions)
	if b.hasManyProbes {
		b.define(newShell())
		program = string(sh.Cmd("_sh", program))
	}
	return sh.Quote(program)
}

// runSeries writes the command that runs the script of a series of so many files. The script is
// in a variable, because bash prints the text of a subshell that is killed.
func (b *Batch) runSeries(script sh.Script, files int) {
	run := "eval"
	if b.hasManyProbes && files >= longSeries {
		b.define(newShell())
		run, script = "_sh", marking+script
	}
	fmt.Fprintf(&b.b, "_s=%s\n( %s \"$_s\" ) </dev/null 4>&- 5>&- 9>&-\n", sh.Word(string(script)), run)
}
