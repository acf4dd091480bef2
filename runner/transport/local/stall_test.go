package local_test

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// An upload that does not move is given up, and leaves nothing once it does.
func TestUploadThatStandsStill(t *testing.T) { synctest.Test(t, uploadStandsStill) }

func uploadStandsStill(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	const limit = 50 * time.Millisecond
	c, err := local.GiveUpUploadsAfter(limit).Dial(t.Context(), inventory.Host{Name: "here"})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	body, end := io.Pipe()
	go func() {
		_, _ = end.Write([]byte("begun"))
		<-time.After(2 * limit)
		_ = end.Close()
	}()
	path, err := c.Upload(t.Context(), body)
	if path != "" || err == nil || !strings.Contains(err.Error(), "accepted no data for "+limit.String()) {
		t.Errorf("got %q, %v", path, err)
	}
	if left, err := filepath.Glob(filepath.Join(dir, "*")); err != nil || left != nil {
		t.Errorf("left behind: %v %v", left, err)
	}
}
