package program_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
)

func TestFactOfAResultEscapesNewerCharacters(t *testing.T) {
	r := program.Result{Stdout: "é\U0001FAE9"}
	if want := `false false 0 "é\U0001fae9" "" ""`; r.Fact() != want {
		t.Errorf("got %s, want %s", r.Fact(), want)
	}
	parsed, err := program.ParseResult(r.Fact())
	if err != nil || parsed.Stdout != r.Stdout {
		t.Errorf("parsed %+q; error: %v", parsed.Stdout, err)
	}
}
