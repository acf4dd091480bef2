package paritytest

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

const program = "#!/bin/sh\necho \"it's here\"\n"

// serve starts a local server for downloads.
func serve(t testing.TB) (url string) {
	t.Helper()
	mux := http.NewServeMux()
	mux.HandleFunc("GET /program", func(w http.ResponseWriter, _ *http.Request) {
		if _, err := w.Write([]byte(program)); err != nil {
			t.Error(err)
		}
	})
	s := httptest.NewServer(mux)
	t.Cleanup(s.Close)
	return s.URL
}

// fetch compares downloads and archives.
func fetch(t testing.TB, url string) scene {
	return scene{name: "fetch", comparisons: []comparison{downloaded(url), undigested(url), another(url), unpacked(t), checkedOut()}, start: func(t testing.TB, h *taskstest.Host) {
		t.Helper()
		for _, name := range []string{"old", "stale"} {
			debiantest.Write(t, h, "srv/"+name, "old\n")
		}
		must(t, h.Run("git init -q -b main /srv/repo && cd /srv/repo && echo one >file && mkdir dir && ln -s ../file dir/link && git add . && "+
			"git -c user.name=nobody -c user.email=nobody@example.org commit -q -m one --date=@0").Err())
		debiantest.Write(t, h, "srv/app.tar", string(app(t)))
		must(t, os.Mkdir(filepath.Join(h.Root, "srv/app"), 0o755))
	}}
}

// app is an archive with owners of its own. Of tar(1), each version would make another.
func app(t testing.TB) []byte {
	t.Helper()
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	for _, f := range []struct {
		name, body string
		mode       int64
	}{{"bin/", "", 0o755}, {"bin/program", program, 0o755}, {"README", "read me\n", 0o664}} {
		must(t, w.WriteHeader(&tar.Header{Name: f.name, Mode: f.mode, Size: int64(len(f.body)), Uid: 12, Gid: 34}))
		_, err := w.Write([]byte(f.body))
		must(t, err)
	}
	must(t, w.Close())
	return packed.Bytes()
}

func digest() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(program))) }

func downloaded(url string) comparison {
	return comparison{
		module: "get_url: checksum", task: "`file.Download`",
		ansible: `
- get_url: {url: "` + url + `/program", dest: /srv/new, mode: "0755", checksum: "sha256:` + digest() + `"}
- get_url: {url: "` + url + `/program", dest: /srv/old, checksum: "sha256:` + digest() + `"}
`,
		ours: []tasks.Task{
			file.Download{URL: url + "/program", Path: "/srv/new", Mode: 0o755, SHA256: digest()},
			file.Download{URL: url + "/program", Path: "/srv/old", SHA256: digest()},
		},
	}
}

func undigested(url string) comparison {
	return comparison{
		module: "get_url: no checksum", task: "`file.Download`",
		note: "Ansible contacts the server on every run; hrun requires a checksum, and downloads only if the file differs.",
		ansible: `
- get_url: {url: "` + url + `/program", dest: /srv/stale}
`,
		ours: []tasks.Task{file.Download{URL: url + "/program", Path: "/srv/stale", SHA256: digest()}},
	}
}

func another(url string) comparison {
	wrong := fmt.Sprintf("%x", sha256.Sum256(nil))
	return comparison{
		module: "get_url: wrong checksum", task: "`file.Download`",
		ansible: `
- get_url: {url: "` + url + `/program", dest: /srv/wrong, checksum: "sha256:` + wrong + `"}
`,
		ours: []tasks.Task{file.Download{URL: url + "/program", Path: "/srv/wrong", SHA256: wrong}},
	}
}

// remembered is what hrun remembers of the archive, after its digest.
const remembered = ` 0 755 -
41ed 0:0 - .
41ed 0:0 - ./bin
8180 0:0 0 ./.hrun-archive
81a4 0:0 8 ./README
81ed 0:0 27 ./bin/program
`

func unpacked(t testing.TB) comparison {
	return comparison{
		module: "unarchive: remote_src", task: "`archive.Extracted`",
		ansible: `
- unarchive: {src: /srv/app.tar, dest: /srv/app, remote_src: true}
`,
		ours: []tasks.Task{archive.Extracted{Source: "/srv/app.tar", Into: "/srv/app"}},
		differs: []difference{
			{
				why: "Ansible skips it in check mode; hrun reports the change.",
				in:  found{check: {"skipped", "changed"}},
			},
			{
				why: "hrun ignores the archive's owners, and allows only the owner to write.",
				in: found{
					"/srv/app/README":      {"664 12:34", "644 0:0"},
					"/srv/app/bin":         {"12:34", "0:0"},
					"/srv/app/bin/program": {"12:34", "0:0"},
				},
			},
			{
				why: "It creates and owns the directory, and records checksums in `.hrun-archive` to detect changes.",
				in:  found{"/srv/app/.hrun-archive": {"absent", "- 644 0:0 " + fmt.Sprintf("%x", sha256.Sum256(app(t))) + remembered}},
			},
		},
	}
}

func checkedOut() comparison {
	return comparison{
		module: "git: version", task: "`git.Checkout`",
		note: "hrun always checks out a commit, not a branch; `.git` is not compared.",
		ansible: `
- git: {repo: "file:///srv/repo", dest: /srv/checkout, version: main}
`,
		ours: []tasks.Task{git.Checkout{URL: "file:///srv/repo", Path: "/srv/checkout", Version: "main"}},
	}
}
