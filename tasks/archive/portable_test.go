package archive_test

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"regexp"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestLinkWithAnotherTarget(t *testing.T) {
	each(t, func(t *testing.T, h *taskstest.Host) {
		x := archive.Extracted{Source: h.Root + "/a.tar", Into: h.Root + "/app"}
		put(t, x.Source, tarball(t, "", member{name: "v1", mode: 0o644}, member{name: "the link", mode: fs.ModeSymlink | 0o777, target: "v1"}))
		if _, r := h.Apply(x); r.Err() != nil {
			t.Fatal(r.Err())
		}
		if err := h.Run(`ln -sfn v2 "$ROOT/app/the link"`).Err(); err != nil {
			t.Fatal(err)
		}
		c, r := h.Apply(x)
		if target, _ := os.Readlink(x.Into + "/the link"); r.Err() != nil || target != "v1" || c.Steps[0].Was != "changed ./the link" {
			t.Fatalf("the link leads to %q: %v", target, r.Err())
		}

		// A record without targets is not a reason to extract again.
		record := x.Into + "/.hrun-archive"
		put(t, record, regexp.MustCompile(`(?m)^link .*\n`).ReplaceAll([]byte(read(t, record)), nil))
		if c, err := h.Plan(x); err != nil || !c.Empty() {
			t.Errorf("%s%v", taskstest.Differences(c), err)
		}
	})
}

func TestZipFromWindows(t *testing.T) {
	testenv.NeedPrograms(t, "unzip")
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	if _, err := w.Create(`site\index.html`); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	h := taskstest.NewHost(t, "dash", nil)
	x := archive.Extracted{Source: h.Root + "/a.zip", Into: h.Root + "/app", Strip: 1}
	put(t, x.Source, b.Bytes())
	c, r := h.Apply(x)
	if _, err := os.Stat(x.Into + "/index.html"); err != nil || r.Err() != nil {
		t.Fatal(err, r.Err())
	}
	if err := h.Run(c.Steps[0].Preview).Err(); err != nil {
		t.Errorf("check mode disagrees: %v", err)
	}
}
