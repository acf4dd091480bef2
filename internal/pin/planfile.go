package pin

import (
	"bytes"
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/input"
)

// IsPlan reports whether the path is a regular file that starts like a saved plan.
func IsPlan(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }() // it was only read
	head := make([]byte, 256)
	n, _ := f.Read(head) // an unreadable file is not a plan
	rest, ok := bytes.CutPrefix(bytes.TrimSpace(input.Text(head[:n])), []byte("{"))
	return ok && bytes.HasPrefix(bytes.TrimSpace(rest), []byte(`"hrun_plan"`))
}

// IsByproduct reports whether a file is a log or a plan, which may be written anywhere after the review.
// It counts only if a task names it.
func IsByproduct(path string) bool { return filepath.Ext(path) == ".log" || IsPlan(path) }
