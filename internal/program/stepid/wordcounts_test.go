package stepid

import (
	"encoding/base64"
	"math/rand/v2"
	"testing"
	"time"
)

func TestWordsShowAChangeBesideARandomValue(t *testing.T) {
	for now, changed := range map[string]bool{"ann bob 1.2": false, "bob ann 1.2": false, "ann bob 1.3": true, "ann 1.2": true, "ann ann 1.2": true} {
		t.Run(now, func(t *testing.T) {
			t.Parallel()
			source := rand.NewChaCha8([32]byte{})
			noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC) // a key has the digits of some other minutes
			clock := NewClock(noon, noon.Add(time.Minute))
			build := func(text string) Words {
				key := make([]byte, 2048)
				_, _ = source.Read(key) // it never fails
				return WordsOf([]Step{{Line: "app.go:1", Content: Of(text + " " + base64.StdEncoding.EncodeToString(key))}}, clock)
			}
			words := build(now)
			words.DropOld(build("ann bob 1.2"))
			words.Confirm(t.Context(), func() Words { return build(now) })
			if (len(words) > 0) != changed {
				t.Errorf("new words: %v", words)
			}
		})
	}
}

func TestWordsLeaveOutValuesFromTheClock(t *testing.T) {
	clock := NewClock(time.Now(), time.Now())
	wordsOf := func(text string) Words { return WordsOf([]Step{{Content: Of(text)}}, clock) }
	words := wordsOf("01a2b3c5-d000-7abc-8def-0123456789ab after 1m2.25s")
	words.DropOld(wordsOf("01a2b3c4-e000-7abc-8def-0123456789ab after 8.8ms"))
	if len(words) > 0 {
		t.Errorf("new words: %v", words)
	}
}

func TestDigestWithTheDigitsOfATimeIsOneItem(t *testing.T) {
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	wordsOf := func(digest string) Words {
		return WordsOf([]Step{{Content: Of("sum " + digest)}}, NewClock(noon, noon))
	}
	words := wordsOf("ab3456cd")
	words.DropOld(wordsOf("ef1200ab"))
	words.KeepEqual(wordsOf("cd7890ef"))
	if len(words) > 0 {
		t.Errorf("new words: %v", words)
	}
}

func TestDropCounted(t *testing.T) {
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	wordsOf := func(text string) Words { return WordsOf([]Step{{Content: Of(text)}}, NewClock(noon, noon)) }
	old := wordsOf("v41 blue cd7ef")
	for text, isLeft := range map[string]bool{"v42 blue cd7ef": false, "v41 green cd7ef": false, "v41 blue ab42f": true, "v43 blue cd7ef": true} {
		words := wordsOf(text)
		words.DropOld(old)
		words.DropCounted(old, map[string]bool{"42": true, "green": true})
		if (len(words) > 0) != isLeft {
			t.Errorf("%s: the words left are %v", text, words)
		}
	}
}

func TestOnlyReordered(t *testing.T) {
	for text, want := range map[string]bool{"b=2a=1": true, "a=1b=3": false} {
		got := OnlyReordered([]Step{{Content: Of("a=1b=2")}}, []Step{{Content: Of(text)}})
		if got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

func TestNewerLetterSplitsAWord(t *testing.T) {
	if words := SplitWords("é\u1C89b"); len(words) != 2 {
		t.Errorf("got %+q", words)
	}
}
