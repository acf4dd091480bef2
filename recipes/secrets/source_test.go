package secrets

import (
	"context"
	"errors"
	"testing"
	"time"
)

func TestContextEndsTheWaitForTheLock(t *testing.T) {
	s := New(t.TempDir(), false)
	s.Identity = ""
	unlock, err := lock(s.dir, true)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	_, read := s.Read(ctx, "a")
	if _, created := s.Create(ctx, "a", 8); !errors.Is(read, context.DeadlineExceeded) || !errors.Is(created, context.DeadlineExceeded) {
		t.Errorf("got %v and %v", read, created)
	}
	unlock()
	for range 2 {
		if _, err := s.Create(t.Context(), "a", 8); err != nil || len(s.Known()) != 1 {
			t.Errorf("%d secrets are known, %v", len(s.Known()), err)
		}
	}
}
