package runner_test

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// opaque hides a task's question, and keeps its write from being used.
type opaque struct{ tasks.Task }

func (p opaque) Probe() sh.Script { return p.Task.Probe() + "\n" }

// retitled lets a role have several tasks for one file.
type retitled struct {
	tasks.Task
	N int
}

func (r retitled) String() string           { return fmt.Sprint(r.N, " ", filepath.Base(r.Task.String())) }
func (r retitled) Question() tasks.Question { return tasks.QuestionOf(r.Task) }

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

var (
	randomNames  = []string{"a", "b", "-c", ".d", "it's $e *", `f\g`, "sub/h", "sub/i"}
	randomBodies = []string{"", "one\n", "two", "-n %s \\n 'é'\n\n", "\x00\x011\xff\x81\x7f", strings.Repeat("long\n", 2000)}
	randomModes  = []fs.FileMode{0o644, 0o644, 0o600, 0o750, 0o4755}
)

// furnish makes random old files.
func furnish(t *testing.T, r *rand.Rand, dir string) {
	for _, name := range randomNames[:6] {
		p, errs := filepath.Join(dir, name), []error{}
		switch r.IntN(8) {
		case 0, 1:
		case 2:
			errs = append(errs, os.Symlink("a", p))
		default:
			id := oneOf(r, 0, 0, 1)
			errs = append(errs, os.WriteFile(p, []byte(oneOf(r, randomBodies...)), 0o600), os.Chown(p, id, id),
				unix.Chmod(p, uint32(oneOf(r, randomModes...))), unix.Setxattr(p, "trusted.kept", []byte(name), 0))
		}
		if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
			t.Fatal(errs[i])
		}
	}
}

func randomFileTask(r *rand.Rand, dir string) tasks.Task {
	p, owner := filepath.Join(dir, oneOf(r, randomNames...)), oneOf(r, "", "", "root:root", "daemon:daemon", "2:2")
	switch r.IntN(16) {
	case 0:
		return file.Absent{Path: p}
	case 1:
		return cell{Path: filepath.Join(dir, "cell"), Want: fmt.Sprint(r.IntN(2)), Scribble: p}
	case 2, 3:
		return file.Line{Path: p, Line: oneOf(r, "one", "three"), Create: true}
	case 4, 5:
		return file.Secret{Path: p, Body: sh.NewSecret("a secret"), Owner: owner}
	case 6:
		return file.Content{Path: p, Body: "checked", Verify: oneOf[sh.Script](r, "true", "true", "false"), Backup: true}
	}
	return file.Content{Path: p, Body: oneOf(r, randomBodies...), Mode: oneOf(r, randomModes...), Owner: owner}
}

// applyRandomFiles applies a random role twice, and describes what was reported and left.
func applyRandomFiles(t *testing.T, seed uint64, shell string, oneByOne bool) (told string, calls []string) {
	l, r := newLab(t, "a"), rand.New(rand.NewPCG(seed, 0))
	dir := l.path("a", "")
	furnish(t, r, dir)
	stage := l.stage("files", func(h *recipes.Host) {
		ring := h.Handler("ring", action{Name: "ring", Log: l.path("a", "bell")})
		h.Do(file.Directory{Path: l.path("a", "sub")})
		notifies := r.IntN(3)
		for i := range 4 + r.IntN(6) {
			var task tasks.Task = retitled{randomFileTask(r, dir), i}
			if oneByOne {
				task = opaque{task}
			}
			if r.IntN(2) < notifies {
				h.DoThen(task, ring)
			} else {
				h.Do(task)
			}
		}
	})
	for range 2 {
		rec, _ := l.report(t.Context(), l.hooked(shell, ":"), playOf(stage))
		for _, e := range rec.events {
			if e.Kind == report.Task {
				told += fmt.Sprintf("%s %s %.60q %v\n", e.Task, e.Result, fmt.Sprint(e.Steps), e.Err)
			}
		}
		_ = filepath.WalkDir(l.dir, func(p string, d fs.DirEntry, _ error) error {
			if info, err := d.Info(); err == nil && (strings.HasPrefix(p, dir) || strings.HasPrefix(d.Name(), "to-")) {
				kept := make([]byte, 20)
				n, _ := unix.Lgetxattr(p, "trusted.kept", kept)
				text, _ := os.ReadFile(p)
				if !strings.HasPrefix(p, dir) {
					text = nil // a time
				}
				s := info.Sys().(*syscall.Stat_t)
				told += fmt.Sprintf("%s %v %d:%d %q %d %.40q\n", p, info.Mode(), s.Uid, s.Gid, kept[:max(n, 0)], len(text), text)
			}
			return nil
		})
	}
	return strings.ReplaceAll(told, l.dir, ""), l.calls()
}

// Series and grouped guards change no result, diff, file or pending handler.
func TestSeriesDoWhatTasksDoOneByOne(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	random, together := soak.Random(t), 0
	for i := 0; i < soak.Cases(4, 400) || together == 0 && i < 60; i++ {
		seed, shell := random.Uint64(), oneOf(random, "dash", "dash", "bash", "busybox")
		got, calls := applyRandomFiles(t, seed, shell, false)
		want, _ := applyRandomFiles(t, seed, shell, true)
		if got != want {
			t.Fatalf("seed %d in %s:\n%s\none by one:\n%s", seed, shell, got, want)
		}
		if slices.ContainsFunc(calls, func(c string) bool { return strings.HasPrefix(c, "sync ./") && strings.Count(c, " ./") > 1 }) {
			together++
		}
	}
	if together == 0 {
		t.Error("no files were written together")
	}
}
