package runner_test

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
)

// chatty is a dialer to hosts without SFTP whose login shell prints something
// before every program.
type chatty struct {
	shellOnly
	says string
}

func (d *chatty) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	c, err := d.shellOnly.Dial(ctx, h)
	return chattyConn{c, d.says}, err
}

type chattyConn struct {
	transport.Conn
	says string
}

func (c chattyConn) Shell(ctx context.Context) (*transport.Shell, error) {
	s, err := c.Conn.Shell(ctx)
	if err == nil {
		s.Stdout = io.MultiReader(strings.NewReader(c.says), s.Stdout)
	}
	return s, err
}

// A path that a start-up file prints is not mistaken for that of an upload. That file stays, and the
// upload is complete, with any shell as sh.
func TestUploadWhereTheLoginShellPrintsAPath(t *testing.T) {
	for _, shell := range []string{"dash", "bash", "busybox"} {
		t.Run(shell, func(t *testing.T) {
			testenv.NeedPrograms(t, shell)
			program, err := exec.LookPath(shell)
			if err != nil {
				t.Fatal(err)
			}
			bin := t.TempDir()
			if err := os.Symlink(program, filepath.Join(bin, "sh")); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
			l := newLab(t, "a")
			l.write("a", "precious", "data")
			precious := l.path("a", "precious")
			for i, says := range []string{precious + "\n", strings.Repeat("x", 1<<17) + "\n" + precious + "\n/", "\n\n"} {
				p := parcel{Path: l.path("a", "p"), From: l.local(strings.Repeat("\x00\xff\nexit 1\n", 1<<18) + says)}
				rec := &record{}
				opts := runner.Options{Dialers: via(&chatty{says: says}), Reporter: rec}
				_, err := l.apply(t.Context(), opts, playOf(l.stage("s", func(h *recipes.Host) { h.Do(p) })))
				if err != nil || rec.results() != "parcel p=changed" {
					t.Errorf("%d: %v: %s", i, err, rec.results())
				}
				if body, err := os.ReadFile(p.From.Path); err != nil || l.read("a", "p") != string(body) {
					t.Errorf("%d: another file has arrived: %v", i, err)
				}
				if l.read("a", "precious") != "data" {
					t.Fatalf("%d: the file that was printed is gone", i)
				}
			}
			if left, err := filepath.Glob(filepath.Join(l.dir, "state-a", "upload-*")); err != nil || left != nil {
				t.Errorf("left behind: %v %v", left, err)
			}
		})
	}
}

// A host that stops taking the file is given up, and goes on with the rest.
func TestUploadThroughAShellThatStandsStill(t *testing.T) {
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "cat"), []byte("#!/bin/sh\nexec sleep 600\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH")) // scripts of tasks look there last
	l := newLab(t, "a")
	rec := &record{}
	d := &shellOnly{}
	opts := runner.Options{Dialers: via(d), Reporter: rec}
	const limit = 200 * time.Millisecond
	opts.GiveUpUploadsAfter(limit)
	_, err := l.apply(t.Context(), opts, playOf(l.stage("s", func(h *recipes.Host) {
		h.Do(parcel{Path: l.path("a", "p"), From: l.local(strings.Repeat("x", 1<<20))})
	})))
	if rec.results() != "parcel p=failed" || err == nil || !strings.Contains(err.Error(), "accepted no data for "+limit.String()) {
		t.Errorf("%v: %s", err, rec.results())
	}
	if n := d.waited.Load(); n != 1 { // what was sent may be on its way over a slow link
		t.Errorf("the transport was asked %d times whether all has arrived", n)
	}
	if rec.find("parcel p").Hint == "" {
		t.Error("no hint")
	}
	l.tidy("a")
}
