package session

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// uploading returns a chain whose change needs a file of the control node. The file has the content,
// and was planned with "text".
func (r *trial) uploading(content string, p Probe) Batch {
	path := filepath.Join(r.t.TempDir(), "source")
	r.equal("error", os.WriteFile(path, []byte(content), 0o600), nil)
	b := chain(p)
	b.Chain[0].Change.Steps[0].Upload = &tasks.Upload{Path: path, Size: 4, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte("text")))}
	return b
}

func TestFilesAreUploadedBeforeTheirChain(t *testing.T) {
	edit := probe(1, "edit")
	for user, log := range map[string]string{"": "dial, sftp, 1 edit", "root": "dial, sudo root, sftp, 1 edit", "bob": "dial, sudo bob, sudo bob, 2 receive, 1 edit"} {
		rule(t, "SFTP serves only the login user and root: "+user, func(r *trial) {
			r.Session = r.manager.Session(web(user))
			r.want(r.uploading("text", edit), "apply 1, stale 1", log)
			r.equal("files", r.fake.files, []string{"text"})
			r.wantSent(1, "hrun_upload=/", 1)
			r.Close()
			r.wantLog("1 closed, hang up")
		})
	}
	rule(t, "another user receives the file itself", func(r *trial) {
		r.want(r.uploading("text", edit.as("bob")), "apply 1, stale 1", "dial, sudo bob, 2 receive, sudo bob, 3 edit")
		r.wantSent(2, "_pin()", 1)
		r.given(r.uploading("text", edit.as("bob")))
	})
	rule(t, "without SFTP, shells receive them, and the first removes those of other runs", func(r *trial) {
		r.fake.uploadErrors = []error{transport.ErrNoSFTP}
		r.given(r.uploading("text", edit))
		r.want(r.uploading("text", edit), "apply 1, stale 1", "3 receive, 1 edit")
		r.wantSent(2, "/upload-*", 1)
		r.wantSent(3, "/upload-*", 0)
	})
	rule(t, "an unused one is removed by the next shell, or at the end", func(r *trial) {
		r.given(Batch{})
		var progress []string
		prepare := func() {
			r.equal("error", r.Prepare(r.ctx, &r.uploading("text", edit).Chain[0], func(line string) { progress = append(progress, line) }), nil)
		}
		prepare()
		r.equal("progress", progress, []string{"", "uploaded 4 of 4 bytes", "uploaded 4 of 4 bytes"})
		r.given(probes(edit))
		r.Release()
		r.want(Batch{}, "", "1 closed, 3 rm /sftp/1, 3 closed")
		prepare()
		r.Close()
		r.wantLog("sftp, 2 closed, 4 rm /sftp/2, 4 closed, hang up")
	})
}

func TestFailedUploadLeavesNothingBehind(t *testing.T) {
	const removed = "2 receive, 3 rm /state/upload, 3 closed"
	for name, c := range map[string]struct {
		content  string
		setUp    func(*fakeHost)
		why, log string
	}{
		"the file was edited":              {"next", func(*fakeHost) {}, "changed", removed},
		"it has grown":                     {"texts", func(*fakeHost) {}, "changed", removed},
		"SFTP fails":                       {"text", func(h *fakeHost) { h.uploadErrors = []error{errDown} }, "no route", ""},
		"there is no shell":                {"text", func(h *fakeHost) { h.shellErrors = []error{errDown} }, "no route", ""},
		"the shell exits":                  {"text", func(h *fakeHost) { h.exitsAt = "umask 077" }, "before it received the file: out of memory", ""},
		"it hangs":                         {"text", func(h *fakeHost) { h.hangsAt = "umask 077" }, "accepted no data for 1m0s", "2 closed"},
		"the disk is full":                 {"text", func(h *fakeHost) { h.diskFull = 1 }, "No space left", removed},
		"the host names a file of its own": {"text", func(h *fakeHost) { h.misnames = true }, "a file other than upload-", "2 receive"},
	} {
		rule(t, name, func(r *trial) {
			r.given(Batch{})
			r.fake.uploadErrors = []error{transport.ErrNoSFTP}
			c.setUp(r.fake)
			got := r.send(r.uploading(c.content, probe(1, "edit")))
			if !fault.Is[*fault.UploadError](r.err) || !strings.Contains(got, c.why) {
				r.t.Errorf("got %q, want an error of the upload with %q", got, c.why)
			}
			r.wantLog(c.log)
			r.Close()
			r.wantLog("1 closed, hang up")
		})
	}
	rule(t, "it needs a connection and the file", func(r *trial) {
		l := &r.uploading("text", probe(1, "")).Chain[0]
		r.equal("no connection", errors.Is(r.Prepare(r.ctx, l, func(string) {}), errNoConnection), true)
		l.Change.Upload().Path += "-missing"
		r.equal("no file", errors.Is(r.Prepare(r.ctx, l, func(string) {}), fs.ErrNotExist), true)
	})
}

// slowReader takes 50 seconds for each byte.
type slowReader struct{ io.Reader }

func (r slowReader) Read(p []byte) (int, error) {
	time.Sleep(50 * time.Second)
	return r.Reader.Read(p[:1])
}

func TestUploadMayTakeAnyTimeWhileItMoves(t *testing.T) {
	rule(t, "through a shell", func(r *trial) {
		r.KeepUploads()
		r.given(Batch{})
		_, err := r.upload(r.ctx, nil, "file", slowReader{strings.NewReader("text")})
		r.equal("error", err, nil)
	})
	rule(t, "what the transport has buffered gets ten more minutes", func(r *trial) {
		r.KeepUploads()
		r.fake.hangsAt, r.fake.arrival = "set -C", 20*time.Minute
		r.send(r.uploading("text", probe(1, "")))
		r.wantElapsed(60 + 600 + 60)
	})
}

func TestMarkCountsOnlyAtTheStartOfAWholeLine(t *testing.T) {
	for input, want := range map[string]string{"no MARK a\nMARK b\n": "b", "sixteen letters MARK a\nMARK b\n": "b", "MARK a": errUntaken.Error()} {
		got, err := marked(bufio.NewReaderSize(strings.NewReader(input), 16), "MARK ")
		equal(t, input, got+show(err), want)
	}
}

func TestProgressKeepsAtLeastTwoDigits(t *testing.T) {
	for total, want := range map[int64]string{10<<10 - 1: "5119 of 10239 bytes", 10 << 10: "5 of 10 KiB", 10 << 20: "5 of 10 MiB", 10 << 40: "5120 of 10240 GiB"} {
		equal(t, "half", portion(total/2, total), want)
	}
}

func TestPrepareChoosesHowAChangeIsApplied(t *testing.T) {
	prepared := func(r *trial, l Link) Link {
		r.equal("error", r.Prepare(r.ctx, &l, nil), nil)
		return l
	}
	steps := func(all ...sh.Script) (c tasks.Change) {
		for _, do := range all {
			c.Steps = append(c.Steps, tasks.Step{Do: do})
		}
		return c
	}
	rule(t, "a single step needs no subshell, unless it has an upload", func(r *trial) {
		r.equal("one", applyScript(steps(":", "a")), sh.Group("a"))
		r.equal("two", applyScript(steps("a", "b")), steps("a", "b").Script())
		c := r.uploading("text", probe(1, "a")).Chain[0].Change
		r.equal("an upload", applyScript(c), c.Script())
	})
	rule(t, "a script of a megabyte is uploaded", func(r *trial) {
		r.given(Batch{})
		long := sh.Script(strings.Repeat("a", 1<<20-len(sh.Group(""))))
		r.equal("shorter", prepared(r, Link{Change: steps(long[1:])}).wire.Staged, "")
		r.equal("that long", prepared(r, Link{Change: steps(long)}).wire.Staged, "/sftp/1")
		r.equal("it removes itself", r.fake.files[0] == string(wire.Staged(sh.Group(long))), true)
	})
	rule(t, "an uploaded script has one command for each step", func(r *trial) {
		r.given(Batch{})
		long := sh.Script(strings.Repeat("a", 1<<20))
		l := prepared(r, Link{Change: steps(long, ":", "b"), Notify: restart()})
		r.equal("the upload", r.fake.files[0] == string(wire.Staged("( "+long+"\n)\nhrun_status=$?; [ $hrun_status = 0 ] || exit $hrun_status\n( b\n)")), true)
		r.equal("the handlers", l.wire.Script, program.MarkPending(restart(), wire.RunStaged, l.wire.Unchanged()))
	})
	for name, l := range map[string]Link{"another user": {User: "bob"}, "a job": {JobLimit: time.Minute}} {
		rule(t, "the upload has all of the script of "+name, func(r *trial) {
			r.given(Batch{})
			l.Change = steps(sh.Script(strings.Repeat("a", 1<<20)), "b")
			l := prepared(r, l)
			r.equal("the upload", r.fake.files[0] == string(wire.Staged(l.around(l.Change.Script()))), true)
			r.equal("the script", l.wire.Script, wire.RunStaged)
		})
	}
	rule(t, "a series writes only the files of the shell's user", func(r *trial) {
		c := steps("a")
		c.Write = &tasks.Write{Probe: task("file").Probe(), Steps: c.Steps, Path: "/a"}
		l := prepared(r, Link{Change: c, Writer: task("file"), Notify: restart()})
		r.equal("own", []any{l.InSeries(), l.wire.Notify, l.wire.Script}, []any{true, restart(), sh.Script("")})
		r.equal("another user", prepared(r, Link{Change: c, Writer: task("file"), User: "bob"}).InSeries(), false)
		r.equal("another probe", prepared(r, Link{Change: c, Writer: task("other")}).InSeries(), false)
		r.equal("no writer", prepared(r, Link{Change: c}).InSeries(), false)
	})
	rule(t, "handlers are withdrawn only if nothing has changed", func(r *trial) {
		l := prepared(r, Link{Change: steps("a"), Notify: restart(), Login: login("")})
		r.equal("the probe tells", l.wire.Script, program.MarkPending(restart(), wire.Prologue(l.Login)+sh.Group("a"), l.wire.Unchanged()))
		r.equal("handlers", l.wire.Notify, restart())
		l = prepared(r, Link{Change: change("a"), Notify: restart()})
		r.equal("nothing tells of a command", l.wire.Script, program.MarkPending(restart(), sh.Group(command("a")), "false"))
		judged := steps(uncounted.Unless("a", "b"))
		l = prepared(r, Link{Change: judged, Notify: restart()})
		r.equal("its output tells", strings.Contains(string(l.wire.Script), "hrun_said="), true)
		r.equal("without handlers", prepared(r, Link{Change: judged}).wire.Script, applyScript(judged))
	})
}

func TestProgressIsReportedFourTimesASecond(t *testing.T) {
	rule(t, "from the first read on", func(r *trial) {
		var reported []int64
		src, err := openSource(*r.uploading("text and more", probe(1, "")).Chain[0].Change.Upload(), func(sent, _ int64) { reported = append(reported, sent) })
		if err != nil {
			r.t.Fatal(err)
		}
		defer func() { _ = src.file.Close() }()
		for range 5 {
			_, err = src.Read(make([]byte, 1))
			time.Sleep(125 * time.Millisecond)
		}
		r.equal("bytes reported", reported, []int64{1, 3})
		r.equal("the first byte too many is an error", fault.Is[*fault.ChangedFileError](err), true)
	})
}
