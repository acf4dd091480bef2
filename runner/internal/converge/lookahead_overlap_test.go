package converge

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
)

// A host may have the files of the control node under other paths.
func TestWhichEditsMayAlterAFileOfTheControlNode(t *testing.T) {
	t.Parallel()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(
		os.Mkdir(dir+"/files", 0o700), os.WriteFile(dir+"/files/motd", []byte("abc"), 0o600),
		os.Symlink("files/motd", dir+"/link"), os.Symlink("nowhere", dir+"/dangling"),
	)
	if err != nil {
		t.Fatal(err)
	}
	file := func(path string, size int64, links int) program.Edit {
		return program.Edit{Path: path, Was: effect.Regular, Size: size, Links: links}
	}
	for name, c := range map[string]struct {
		edit   program.Edit
		source string
		want   bool
	}{
		"the same name and size":           {file("/mnt/motd", 3, 1), "files/motd", true},
		"an unknown size":                  {file("/mnt/motd", -1, 1), "files/motd", true},
		"another size":                     {file("/mnt/motd", 0, 1), "files/motd", false},
		"another name":                     {file("/mnt/other", 3, 1), "files/motd", false},
		"a possible hard link":             {file("/mnt/other", 3, 2), "files/motd", true},
		"a new file of that name":          {program.Edit{Path: "/mnt/motd", Size: -1}, "files/motd", false},
		"a directory on the way":           {program.Edit{Path: "/mnt/files", Was: effect.Directory}, "files/motd", true},
		"a file named like that directory": {file("/mnt/files", 3, 1), "files/motd", false},
		"a new path named like it":         {program.Edit{Path: "/mnt/files"}, "files/motd", false},
		"the target of a link":             {file("/mnt/motd", 3, 1), "link", true},
		"another file, for a link":         {file("/mnt/other", 3, 1), "link", false},
		"any link, for a link":             {program.Edit{Path: "/mnt/other", Was: effect.Link}, "link", true},
		"any link, for a file":             {program.Edit{Path: "/mnt/other", Was: effect.Link}, "files/motd", false},
		"anything, for a directory":        {file("/mnt/other", 3, 1), "files", true},
		"anything, for a dangling link":    {file("/mnt/other", 3, 1), "dangling", true},
		"a new path below a missing one":   {program.Edit{Path: "/mnt/new/x"}, "new", true},
		"a new path above a missing one":   {program.Edit{Path: "/mnt/new"}, "new/x", true},
		"an old file, for a missing one":   {file("/mnt/new", 3, 1), "new", false},
	} {
		var a alterations
		sources := []string{filepath.Join(dir, c.source)}
		if a.concern(sources) {
			t.Errorf("%s is altered without any edit", c.source)
		}
		a.add(c.edit)
		if got := a.concern(sources); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestWhatCountsAsAChangeOfASource(t *testing.T) {
	t.Parallel()
	modified := time.Unix(1e9, 0)
	write := func(path, text string) error {
		return errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, modified, modified))
	}
	for name, alter := range map[string]func(path string) error{
		"nothing":     func(string) error { return nil },
		"its removal": os.Remove,
		"its size":    func(path string) error { return write(path, "longer") },
		"its mode":    func(path string) error { return os.Chmod(path, 0o400) },
		"its time":    func(path string) error { return os.Chtimes(path, modified, modified.Add(time.Hour)) },
		"its inode":   func(path string) error { return errors.Join(write(path+".new", "new"), os.Rename(path+".new", path)) },
	} {
		s := source{path: filepath.Join(t.TempDir(), "motd")}
		if s.changed() {
			t.Error("a file that is still missing has changed")
		}
		err := write(s.path, "old")
		if err != nil || !s.changed() {
			t.Fatalf("a new file has not changed, or %v", err)
		}
		s.was, err = os.Stat(s.path)
		err = errors.Join(err, alter(s.path))
		if got := s.changed(); err != nil || got != (name != "nothing") {
			t.Errorf("%s: got %t, %v", name, got, err)
		}
	}
}
