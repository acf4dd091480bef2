package input_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

func TestWatch(t *testing.T) {
	file, refused := filepath.Join(t.TempDir(), "file"), errors.New("refused")
	if err := os.WriteFile(file, []byte("text"), 0o600); err != nil {
		t.Fatal(err)
	}
	var told []string
	ctx := input.WithWatch(t.Context(), input.Watch{
		File:    func(path string, data []byte) { told = append(told, path, string(data)) },
		Program: func(args []string) error { told = append(told, args...); return refused },
	})
	for _, limit := range []int{input.Inventory, input.Secret} { // of a secret nothing is told
		if _, err := input.File(ctx, file, limit); err != nil {
			t.Error(err)
		}
	}
	if _, err := (input.Program{Args: []string{"rm", file}, Limit: 1}).Output(ctx); !errors.Is(err, refused) {
		t.Errorf("got %v", err)
	}
	if _, err := os.Stat(file); err != nil || !slices.Equal(told, []string{file, "text", "rm", file}) {
		t.Errorf("told %q, %v", told, err)
	}
}
