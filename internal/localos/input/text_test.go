package input

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestText(t *testing.T) {
	for _, saved := range []string{"a\nb\n", "a\r\nb\r", "\ufeff\ufeffa\n\ufeffb\n", "\xff\xfea\x00\r\x00\n\x00b\x00\n\x00", "\x00a\x00\n\x00b\x00\n"} {
		if got := string(Text([]byte(saved))); got != "a\nb\n" {
			t.Errorf("%q: %q", saved, got)
		}
	}
}

// A key may start like a byte-order mark.
func TestValueKeepsBinaryData(t *testing.T) {
	random := rand.NewChaCha8([32]byte{})
	for range 1000 {
		for _, start := range []string{"\xff\xfe", "\xfe\xff", "\ufeff", "\r\n"} {
			key := make([]byte, 32)
			_, _ = random.Read(key)
			copy(key, start)
			if !bytes.Equal(Value(key), key) {
				t.Fatalf("%x became %x", key, Value(key))
			}
		}
	}
}
