package planinput

import (
	"bytes"
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

// IsPlan reports whether the path is a regular file that starts like a saved plan.
func IsPlan(path string) bool {
	rest, ok := bytes.CutPrefix(headOf(path), []byte("{"))
	return ok && bytes.HasPrefix(bytes.TrimSpace(rest), []byte(`"hrun_plan"`))
}

// isReport reports whether a file starts like JUnit XML, or like an HTML report of hrun.
func isReport(path string) bool {
	head := headOf(path)
	isJUnit := bytes.HasPrefix(head, []byte("<?xml")) && bytes.Contains(head, []byte("<testsuites"))
	return isJUnit || bytes.HasPrefix(head, []byte("<!doctype html>")) && bytes.Contains(head, []byte("· hrun</title>"))
}

// headOf returns the start of a regular file, or nothing.
func headOf(path string) []byte {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }() // it was only read
	head := make([]byte, 1024)
	n, _ := f.Read(head)
	return bytes.TrimSpace(input.Text(head[:n]))
}

// IsByproduct reports whether a file is a log or a plan, which may be written anywhere after the review.
// It counts only if a task names it.
func IsByproduct(path string) bool { return isLog(path) || IsPlan(path) }

func isLog(path string) bool { return filepath.Ext(path) == ".log" }
