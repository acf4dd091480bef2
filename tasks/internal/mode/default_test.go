package mode_test

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/openssl"
)

func TestDefaultModeWarnsIfItOpensAPath(t *testing.T) {
	tree := func(e file.Entry) tasks.Task { return file.Tree{Path: "/srv", Mode: 0o711, Entries: []file.Entry{e}} }
	all := func(m fs.FileMode) []tasks.Task {
		return []tasks.Task{
			file.Content{Path: "/srv/x", Mode: m},
			file.Upload{Path: "/srv/x", Mode: m},
			file.Download{Path: "/srv/x", Mode: m, URL: "https://example.com/x", SHA256: strings.Repeat("0", 64)},
			file.Directory{Path: "/srv/x", Mode: m},
			file.Tree{Path: "/srv/x", Mode: m},
			tree(file.Entry{Name: "x", Mode: m}),
			tree(file.Entry{Name: "x", Mode: m | fs.ModeDir}),
			archive.Extracted{Source: "/a.tar", Into: "/srv/x", Mode: m},
			openssl.Certificate{Path: "/srv/x", Key: "/srv/key", CommonName: "x", Mode: m},
		}
	}
	for _, test := range []struct {
		was, given fs.FileMode
		warns      bool
	}{{0o700, 0, true}, {0o750, 0, true}, {0o775, 0, false}, {0o700, 0o755, false}} {
		for i, task := range all(test.given) {
			_, got := all(test.was)[i].(tasks.Sampler).Sample()
			c, err := task.Plan(got)
			if err != nil || strings.Contains(c.Warning, "opens /srv/x,") != test.warns {
				t.Errorf("%s with mode %o over %o: warning %q, error %v", task, test.given, test.was, c.Warning, err)
			}
		}
	}
}
