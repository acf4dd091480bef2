package effect_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

type Declaring struct{}

func (Declaring) String() string                { return "declaring" }
func (Declaring) Effects(string) effect.Effects { return effect.Manages(effect.Path.Of("/a")) }

func TestInheritedEffectsAreIncomplete(t *testing.T) {
	type embedding struct{ Declaring }
	type nested struct{ embedding }
	type byPointer struct{ *embedding }
	for task, want := range map[fmt.Stringer]bool{Declaring{}: true, embedding{}: false, nested{}: false, byPointer{&embedding{}}: false} {
		if _, complete := effect.Of(task, ""); complete != want {
			t.Errorf("%T: complete is %t", task, complete)
		}
	}
}
