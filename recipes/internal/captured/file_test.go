package captured

import "testing"

func TestExternalTestIsReadWithoutItsPackage(t *testing.T) {
	siblings := func() [][]byte { return [][]byte{[]byte("package p; func (r *Role) On(h *Host) { r.n++ }")} }
	for name, want := range map[string]Turns{"p": MayDepend, "p_test": Independent} {
		source := "package " + name + "; func f(p *Play) { for range all { p.Result(s) } }"
		if got := Parse([]byte(source), siblings).TurnsAt(1); got != want {
			t.Errorf("package %s: got %d, want %d", name, got, want)
		}
	}
}
