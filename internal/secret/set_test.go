package secret

import (
	"fmt"
	"slices"
	"testing"
)

func TestOuterSetLearnsButDoesNotTeach(t *testing.T) {
	var job Set
	job.Add("earlier")
	run, store := Set{Outer: &job}, []string{"stored"}
	Follow(&run, func() []string { return store }, func(s string) string { return s })
	run.Add("token")
	if got := job.Text("earlier token"); got != "(secret) (secret)" {
		t.Errorf("during the run, the job shows %q", got)
	}
	store = append(store, "late")
	run.Refresh()
	if got := job.All(); !slices.Equal(got, []string{"earlier", "token", "stored", "late"}) {
		t.Errorf("the job knows %q", got)
	}
	if got := run.Text("earlier token"); got != "earlier (secret)" {
		t.Errorf("the run shows %q", got)
	}
}

// addEach uses a set after each secret that it adds, as a loop over them does.
func addEach(t testing.TB, n int) {
	var s Set
	for i := range n {
		s.Add(fmt.Sprintf("hunter-%d.", i))
		if got := s.Text(fmt.Sprintf("hunter-%d. hunter-%d.", i/2, i)); got != Placeholder+" "+Placeholder {
			t.Fatalf("after %d secrets: %s", i+1, got)
		}
	}
}

func TestANewSecretCostsTheSameAfterManyOthers(t *testing.T) {
	few, many := testing.AllocsPerRun(1, func() { addEach(t, 30) }), testing.AllocsPerRun(1, func() { addEach(t, 300) })
	if many > 12*few {
		t.Errorf("%v allocations for 30 secrets, and %v for 300", few, many)
	}
}

func TestTheLongestSecretIsMaskedWhicheverCameFirst(t *testing.T) {
	for _, order := range [][]string{{"hunter", "hunter22"}, {"hunter22", "hunter"}} {
		var s Set
		s.Add("some other", "secrets that", "are already there", order[0])
		s.Text("x")
		s.Add(order[1])
		if s.Text("hunter22") != Placeholder {
			t.Errorf("%q: got %s", order, s.Text("hunter22"))
		}
	}
}

func BenchmarkGrowingSet(b *testing.B) {
	for _, n := range []int{100, 1000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				addEach(b, n)
			}
		})
	}
}

func TestASetFollowsTheTailOfAnother(t *testing.T) {
	var source, s Set
	source.Add("alpha")
	stop := FollowTail(&s, source.All)
	if got := s.Text("alpha bravo"); got != "(secret) bravo" {
		t.Errorf("at first, got %q", got)
	}
	source.Add("bravo")
	stop()
	source.Add("charlie")
	if got := s.Text("alpha bravo charlie"); got != "(secret) (secret) charlie" {
		t.Errorf("after the stop, got %q", got)
	}
}
