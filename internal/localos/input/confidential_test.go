package input

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestMessagesLeaveOutTheSecret(t *testing.T) {
	for name, c := range map[string]struct{ early, late, whileWaiting, atEnd string }{
		"a prompt":               {"PIN: ", "", "PIN: ", ""},
		"a box":                  {"+--+\n1 + 1\n", "", "+--+\n1 + 1\n", ""},
		"a debug line":           {"", "got hunter2\n", "", "got (secret)\n"},
		"a trace":                {"++ cat f\n+ p=hunter2\n+ echo 'Touch it'\nTouch it\n", "+ echo hunter2\n", "Touch it\n", ""},
		"a trace after a prompt": {"+ printf PIN:\nPIN:+ p=hunter2\n", "", "PIN:", ""},
		"a trace in two parts":   {"+ p=hun", "ter2\nfailed\n", "", "failed\n"},
		"a value of two lines":   {"+ entry=alice\nhunter2\n", "", "", "(secret)\n"},
	} {
		synctest.Test(t, func(t *testing.T) {
			shown, stdout := &output{limit: Secret}, &output{limit: Secret}
			m := &messages{to: shown, secret: stdout.String}
			fmt.Fprint(m, c.early)
			time.Sleep(2 * promptDelay)
			if shown.String() != c.whileWaiting {
				t.Errorf("%s: while the program waits, got %q", name, shown)
			}
			fmt.Fprint(m, c.late)
			fmt.Fprintln(stdout, "hunter2")
			m.release(true)
			if shown.String() != c.whileWaiting+c.atEnd {
				t.Errorf("%s: got %q", name, shown)
			}
		})
	}
}

func TestFailedProgramKeepsItsSecret(t *testing.T) {
	var live strings.Builder
	p := Program{Args: []string{"sh", "-xc", "p=hunter2; echo locked >&2; exit 7"}, Limit: Secret, Confidential: true, Live: &live}
	_, err := p.Output(t.Context())
	if fmt.Sprint(err) != "exit status 7\nlocked" || live.String() != "locked\n" {
		t.Errorf("the error is %q, after %q", err, &live)
	}
}
