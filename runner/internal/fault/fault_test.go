package fault

import (
	"context"
	"errors"
	"testing"
	"time"
)

// apt says in its first lines why it has failed, and much after that.
func TestReasonOfAFailure(t *testing.T) {
	t.Parallel()
	for stderr, want := range map[string]string{
		"first\nlast\n": "last",
		"W: old lists\nE: Unable to locate package x\nGet:1 lists\n": "E: Unable to locate package x",
		"": "",
	} {
		if got := Reason(stderr); got != want {
			t.Errorf("%q: got %q, want %q", stderr, got, want)
		}
	}
}

// A host that does not answer in time is told in people's words.
func TestDeadlineInWords(t *testing.T) {
	t.Parallel()
	ctx, cancel := Within(t.Context(), time.Millisecond)
	defer cancel()
	<-ctx.Done()
	if err := context.Cause(ctx); err.Error() != "no answer within 1ms" || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v", err)
	}
}
