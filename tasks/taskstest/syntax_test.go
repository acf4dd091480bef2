package taskstest

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSyntaxFindsPatternsAfterCatchAll(t *testing.T) {
	for script, wrong := range map[sh.Script]bool{
		`case $1 in a) ;; *) ;; "$2") ;; esac`:   true,
		`case $1 in '*') ;; *"a") ;; *) ;; esac`: false,
	} {
		r := &recorder{TB: t}
		posix(r, "script", script)
		if (r.said.Len() > 0) != wrong {
			t.Errorf("%s: said %q", script, &r.said)
		}
	}
}
