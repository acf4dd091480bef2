package unmet

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

func TestMark(t *testing.T) {
	err := fmt.Errorf("a: %w", Errorf("b: %w", io.EOF))
	if !Is(err) || !errors.Is(err, io.EOF) || err.Error() != "a: b: EOF" {
		t.Errorf("%q has lost its mark, its cause or its text", err)
	}
	if Is(io.EOF) || Is(nil) || Mark(nil) != nil {
		t.Error("something else counts as marked")
	}
}
