package input_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv/waittest"
	"github.com/hrun-dev/hrun/internal/localos/input"
)

var errStopped = errors.New("interrupted by SIGTERM")

func TestFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte("12345"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := input.File(t.Context(), file, 5); string(got) != "12345" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
	if _, err := input.File(t.Context(), file, 4); err == nil || err.Error() != file+" exceeds the limit of 4 bytes" {
		t.Errorf("got %v", err)
	}
	if _, err := input.File(t.Context(), "/dev/zero", input.Secret); err == nil || err.Error() != "/dev/zero exceeds the limit of 1 MiB" {
		t.Errorf("got %v", err)
	}
}

// The first signal ends the waiting for a FIFO, which is read once somebody
// writes into it.
func TestFIFO(t *testing.T) {
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancelCause(t.Context())
	time.AfterFunc(10*time.Millisecond, func() { cancel(errStopped) })
	if _, err := input.File(ctx, fifo, 10); !errors.Is(err, errStopped) {
		t.Errorf("got %v", err)
	}
	fifo += "2" // a reader of the first one was left behind
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	go func() { _ = os.WriteFile(fifo, []byte("late"), 0o600) }()
	if got, err := input.File(t.Context(), fifo, 10); string(got) != "late" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestLine(t *testing.T) {
	r := bufio.NewReaderSize(strings.NewReader("one\r\n\n"+strings.Repeat("x", 40)+"\nlast"), 16)
	for _, want := range []string{"one", "", strings.Repeat("x", 40), "last"} {
		if got, err := input.Line(t.Context(), r, "standard input", 41); string(got) != want || err != nil {
			t.Errorf("got %q, %v", got, err)
		}
	}
	if _, err := input.Line(t.Context(), r, "standard input", 41); !errors.Is(err, io.EOF) {
		t.Errorf("at the end: %v", err)
	}
	endless := bufio.NewReader(strings.NewReader(strings.Repeat("x", 10_000)))
	if _, err := input.Line(t.Context(), endless, "standard input", 41); err == nil || !strings.Contains(err.Error(), "limit of 41 bytes") {
		t.Errorf("got %v", err)
	}
}

func TestProgram(t *testing.T) {
	sh := func(script string) input.Program {
		return input.Program{Args: []string{"sh", "-c", script}, Dir: "/", Limit: 1000, Time: time.Minute}
	}
	if got, err := sh("pwd; cat").Output(t.Context()); string(got) != "/\n" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
	for script, want := range map[string]string{
		"echo no >&2; exit 3":                                            "exit status 3\nno",
		"while :; do echo 0123456789abcdef; done":                        "its output exceeds the limit of 1000 bytes",
		"trap '' PIPE TERM; while :; do echo 0123456789abcdef >&2; done": "its output exceeds the limit of 1000 bytes",
	} {
		if _, err := sh(script).Output(t.Context()); err == nil || err.Error() != want {
			t.Errorf("%s: %v", script, err)
		}
	}
	slow := sh("sleep 50")
	slow.Time = 10 * time.Millisecond
	if _, err := slow.Output(t.Context()); err == nil || err.Error() != "timed out after 10ms" {
		t.Errorf("got %v", err)
	}
}

// A program's children end with it, and the error is the run's cancellation. On a terminal, it shares
// the process group, so it can prompt.
func TestProgramsOfASession(t *testing.T) {
	if os.Getenv("HRUN_TEST_SESSION") != "" {
		t.Run("ends", endsWithTheRun)
		return
	}
	t.Setenv("HRUN_TEST_SESSION", "none")
	self := []string{os.Args[0], "-test.run=^TestProgramsOfASession$"}
	alone := exec.Command(self[0], self[1:]...)
	alone.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if out, err := alone.CombinedOutput(); err != nil {
		t.Errorf("without a terminal: %v\n%s", err, out)
	}
	t.Setenv("HRUN_TEST_SESSION", "terminal")
	terminal := exec.Command("script", "-qec", strings.Join(self, " ")+" -test.v", os.DevNull)
	terminal.Stdin = strings.NewReader("typed\n")
	if out, err := terminal.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS") {
		t.Errorf("on a terminal: %v\n%s", err, out)
	}
}

func endsWithTheRun(t *testing.T) {
	if os.Getenv("HRUN_TEST_SESSION") == "terminal" {
		asks := input.Program{Args: []string{"head", "-n1", "/dev/tty"}, Limit: 1000, Time: waittest.Limit}
		if got, err := asks.Output(t.Context()); string(got) != "typed\n" || err != nil {
			t.Errorf("got %q, %v", got, err)
		}
	}
	file := filepath.Join(t.TempDir(), "process")
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	go func() {
		for ctx.Err() == nil {
			if _, err := os.Stat(file); err == nil {
				break
			}
			time.Sleep(5 * time.Millisecond)
		}
		cancel(errStopped)
	}()
	p := input.Program{Args: []string{"sh", "-c", `sleep 500 & echo $! >"$1.new"; mv "$1.new" "$1"; wait`, "sh", file}, Limit: 1000}
	if _, err := p.Output(ctx); !errors.Is(err, errStopped) {
		t.Errorf("got %v", err)
	}
	written, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	id := strings.TrimSpace(string(written))
	waittest.Until(t, "the program's child has ended", func() bool {
		stat, err := os.ReadFile("/proc/" + id + "/stat")
		return err != nil || strings.Contains(string(stat), ") Z ")
	})
}

// A terminal interrupts a program in the foreground as well, and possibly first.
func TestAnInterruptedProgramIsAnInterruptedRun(t *testing.T) {
	p := input.Program{Args: []string{"sh", "-c", "kill -INT $$"}, Limit: 1000}
	ctx, cancel := context.WithCancelCause(t.Context())
	time.AfterFunc(200*time.Millisecond, func() { cancel(errStopped) })
	if _, err := p.Output(ctx); !errors.Is(err, errStopped) {
		t.Errorf("got %v", err)
	}
}
