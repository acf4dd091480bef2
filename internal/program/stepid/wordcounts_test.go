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
			clock := NewClock(time.Now(), time.Now().Add(time.Minute))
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
