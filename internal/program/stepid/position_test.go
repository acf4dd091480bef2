package stepid

import "testing"

func TestLoopMissesAnItemWhoseWordsAnotherHas(t *testing.T) {
	turn := func(item string) []Step {
		return []Step{{Host: "a", Line: "loop.go:9", Content: Of("deploy " + item)}}
	}
	var loop Loop
	if lost, seen := loop.Lost(turn("api"), turn("api-v2"), turn("web")); !lost || seen {
		t.Errorf("at first: lost %t, seen %t", lost, seen)
	}
	loop.Add(turn("api"))
	if lost, seen := loop.Lost(turn("api"), turn("api-v2"), turn("web")); !lost || !seen {
		t.Errorf("after a build with the item: lost %t, seen %t", lost, seen)
	}
}

func TestLoopIgnoresTheOrderOfWords(t *testing.T) {
	turn := func(text string) []Step { return []Step{{Host: "a", Line: "loop.go:9", Content: Of(text)}} }
	var loop Loop
	if lost, _ := loop.Lost(turn("A=1 B=2 deploy api"), turn("B=2 A=1 deploy api"), turn("deploy web")); lost {
		t.Error("the item is lost")
	}
}

func TestLoopWaitsLongerForTheItemsOfALargeMap(t *testing.T) {
	for items, want := range map[int]int{1: 100, 30: 300, 5000: 100} {
		var loop Loop
		builds := 0
		for ; !loop.WouldHaveRepeated(); builds++ {
			loop.Add([]Step{{Content: Of(builds % items)}})
		}
		if builds != want {
			t.Errorf("%d items: %d builds", items, builds)
		}
	}
}
