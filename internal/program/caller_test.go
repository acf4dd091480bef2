package program_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
)

func TestIsForeignMethod(t *testing.T) {
	here := callSite()
	if !here.IsForeignMethod(new(strings.Builder).Len) {
		t.Error("a method of another package counts as the caller's")
	}
	for _, function := range []any{ownReceiver{}.method, strings.ToUpper, func() {}} {
		if here.IsForeignMethod(function) {
			t.Errorf("%T counts as a foreign method", function)
		}
	}
}

type ownReceiver struct{}

func (ownReceiver) method() {}

func callSite() program.Caller { return program.CallSite() }
