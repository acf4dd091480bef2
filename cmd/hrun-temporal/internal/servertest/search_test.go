package servertest

import (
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
