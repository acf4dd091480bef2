package wire_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

func TestShellIgnoresExportedFunctionsAndOptions(t *testing.T) {
	for _, name := range []string{"cd", "printf", "read", "declare", "umask", "cat", "flock"} {
		t.Setenv("BASH_FUNC_"+name+"%%", "() { echo imported; }")
	}
	t.Setenv("SHELLOPTS", "allexport:errexit:noclobber:noglob:nounset:pipefail:verbose:xtrace")
	t.Setenv("BASHOPTS", "failglob:nocasematch")
	inEveryShell(t, func(t *testing.T) {
		s := open(t, wire.Options{Owner: "the owner"})
		const script = `cd "$hrun_state"; echo 1 >f; echo 2 >f; cat f; false; false | true && echo f* none*$unset
case A in a) echo same ;; esac`
		r, err := run(s, script)
		if err != nil || r.Stdout != "2\nf none*\n" || r.Stderr != "" {
			t.Errorf("%v: %+v", err, r)
		}
	})
}

func TestCommandsKeepExportedFunctions(t *testing.T) {
	t.Setenv("BASH_FUNC_module%%", "() { echo loaded $1; }")
	useShell(t, "bash")
	r, err := run(open(t, wire.Options{}), "bash -c 'module gcc' 2>/dev/null\n"+login.Complete(login.StoredEnvironment+"exec bash -c 'module mpi'"))
	if err != nil || r.Stdout != "loaded mpi\n" {
		t.Errorf("%v: %+v", err, r)
	}
}
