package servertest

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"strings"
	"testing"
)

func TestHoldsFindsATextInNestedJSON(t *testing.T) {
	const text = "correct-horse-battery"
	for offset := range 9 {
		stored := []byte(strings.Repeat("x", offset) + text + "!")
		for layers := range 3 {
			if !Holds(stored, text) || Holds(stored, "another-secret-value") {
				t.Errorf("wrong at offset %d in %d layers", offset, layers)
			}
			stored, _ = json.Marshal(stored)
		}
	}
}

func TestUnpackFindsACompressedText(t *testing.T) {
	const text = "correct-horse-battery"
	var compressed bytes.Buffer
	w, _ := flate.NewWriter(&compressed, flate.BestSpeed)
	_, _ = w.Write([]byte(strings.Repeat("some words ", 40) + text))
	_ = w.Close()
	for offset := range 5 {
		stored := compressed.Bytes()
		for layers := range 3 {
			stored = append([]byte(strings.Repeat("x", offset)), append(stored, " and more"...)...)
			if Holds(stored, text) || !Holds(Unpack(stored), text) {
				t.Errorf("wrong at offset %d in %d layers", offset, layers)
			}
			stored, _ = json.Marshal(stored)
			stored = bytes.Trim(stored, `"`)
		}
	}
}
