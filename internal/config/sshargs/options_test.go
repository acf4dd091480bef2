package sshargs

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/value"
)

// TestConnect in package inventory covers each option.
func TestRead(t *testing.T) {
	var o Options
	if faults := o.Read(Variable{}, "-l earlier -p 1 -i a"); faults != nil {
		t.Fatal(faults)
	}
	faults := o.Read(Variable{}, `-l first -l second -i b -o Nonsense=1 -o "ProxyCommand ssh -W %h:%p -p 2 jump"`)
	if len(faults) != 1 || !value.IsUnsupported(faults[0]) {
		t.Errorf("errors: %v", faults)
	}
	if o.User != "first" || o.Port != 1 || !slices.Equal(o.Via, []string{"jump:2"}) || !slices.Equal(o.Keys, []File{{Text: "b"}, {Text: "a"}}) {
		t.Errorf("got %+v", o)
	}
}
