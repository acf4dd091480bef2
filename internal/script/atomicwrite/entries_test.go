package atomicwrite_test

import (
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const awkwardText = "it's $HOME \\n %s\x00\xff\n\n"

func someEntries() []atomicwrite.Entry {
	return []atomicwrite.Entry{
		{Name: "-f", Mode: "640", Text: awkwardText},
		{Name: "a b", Type: fs.ModeDir, Mode: "2750"},
		{Name: "a b/*", Type: fs.ModeDir, Mode: "755"},
		{Name: "a b/*/empty", Mode: "755"},
		{Name: "link", Type: fs.ModeSymlink, Text: "-f"},
	}
}

func TestEntriesAreCreatedAsGiven(t *testing.T) {
	const want = "./-f -rw-r-----\n./a b drwxr-s---\n./a b/* drwxr-xr-x\n./a b/*/empty -rwxr-xr-x\n./link lrwxrwxrwx\n" + awkwardText
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		h.Run(`mkdir -m 755 "$ROOT/d"`)
		err := h.Run(atomicwrite.Entries{Dir: h.Root + "/d", All: someEntries()}.Script()).Err()
		if err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		got := h.Run(`cd "$ROOT/d" && find . -mindepth 1 -exec stat -c '%n %A' {} + | LC_ALL=C sort && cat link`).Stdout
		if got != want {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
}

func TestFailureCreatesNoEntry(t *testing.T) {
	tooLong := atomicwrite.Entry{Name: strings.Repeat("n", 256), Mode: "644"}
	for _, kind := range taskstest.Kinds() {
		for fault, entries := range map[string]atomicwrite.Entries{
			"an unknown owner": {Owner: "no-such-user", All: someEntries()},
			"a long name":      {All: slices.Insert(someEntries(), 1, tooLong)},
		} {
			h := taskstest.NewHost(t, kind, nil)
			h.Run(`mkdir -m 755 "$ROOT/d"`)
			entries.Dir = h.Root + "/d"
			err := h.Run(entries.Script()).Err()
			left := h.Run(`ls -A "$ROOT/d"`).Stdout
			if err == nil || left != "" {
				t.Errorf("%s, with %s: the error is %v, and the directory has %q", kind, fault, err, left)
			}
		}
	}
}
