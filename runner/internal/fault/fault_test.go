package fault

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

// apt says in its first lines why it has failed, and much after that.
func TestReasonOfAFailure(t *testing.T) {
	t.Parallel()
	for stderr, want := range map[string]string{
		"first\nlast\n": "last",
		"W: old lists\nE: Unable to locate package x\nGet:1 lists\n":                            "E: Unable to locate package x",
		"ERROR:  no column a\nLINE 1: select a\n               ^\n":                             "ERROR:  no column a",
		"No match for argument: x\nYou can try to add to command line:\n  --skip-unavailable\n": "No match for argument: x",
		"": "",

		"Job for a.service failed.\nSee \"systemctl status a.service\" for details.\nFailed to start a.service.\n": "Failed to start a.service.",
		"unknown action\nUsage: /etc/init.d/a {start|stop}\nUnable to reload service a\n":                          "Unable to reload service a",

		"You (app) are not allowed to use this program (crontab)\nSee crontab(1) for more information\n": "You (app) are not allowed to use this program (crontab)",
		"useradd: Permission denied.\nuseradd: cannot lock /etc/passwd; try again later.\n":              "useradd: Permission denied; useradd: cannot lock /etc/passwd; try again later.",
		"\"-\":1: bad minute\nerrors in crontab file, can't install.\n":                                  "\"-\":1: bad minute; errors in crontab file, can't install.",
		"chown: invalid option -- 'x'\nTry 'chown --help' for more information.\n":                       "chown: invalid option -- 'x'",
		"usermod: unrecognized option '--x'\nUsage: usermod [options] LOGIN\n\nOptions:\n  -a\n":         "usermod: unrecognized option '--x'",
		"sh: 48: eval: cannot open /a: Permission denied\n":                                              "cannot open /a: Permission denied",
	} {
		if got := Reason(stderr); got != want {
			t.Errorf("%q: got %q, want %q", stderr, got, want)
		}
	}
}

// A timeout is reported in plain words.
func TestDeadlineInWords(t *testing.T) {
	t.Parallel()
	ctx, cancel := Within(t.Context(), time.Millisecond)
	defer cancel()
	<-ctx.Done()
	if err := context.Cause(ctx); err.Error() != "no answer within 1ms" || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v", err)
	}
}

func TestFailedWriteHintsAtAFullDisk(t *testing.T) {
	for stderr, want := range map[string]bool{"sh: 6: printf: printf: I/O error\n": true, "sh: 1: echo: echo: I/O error\n": true, "no such unit\n": false} {
		hint := Hint(&TaskError{Err: &ScriptError{Status: 1, Stderr: stderr}}, Command)
		if strings.Contains(hint, "a disk is full") != want {
			t.Errorf("%q: hint %q", stderr, hint)
		}
	}
}
