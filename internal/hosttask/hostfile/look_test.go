package hostfile

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
)

func TestPreviewIsExactlyTheText(t *testing.T) {
	for _, shell := range []string{"dash", "busybox"} {
		t.Run(shell, func(t *testing.T) {
			h := scratchtest.New(t, shell, nil, nil)
			file := filepath.Join(h.Root, "file")
			look := Look{Path: Path{Name: file}, Sums: []string{"sha256"}, Preview: true}
			for _, text := range []string{"", "a", " %s \\n é\x01\x81\n\n", strings.Repeat("long\n", 300), "a\x00b\n"} {
				if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
				want := fmt.Sprintf("%d\n%s", len(text), text)
				if strings.Contains(text, "\x00") {
					want = ""
				}
				r := h.Run(look.Probe())
				if _, got, _ := strings.Cut(r.Stdout, "\npreview "); r.Err() != nil || got != want {
					t.Errorf("got %q, %v, want %q", got, r.Err(), want)
				}
			}
		})
	}
}
