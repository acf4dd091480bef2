// Package clitest tries the command as people start it. It is not part of package cli,
// because with the race detector, which that is tested with, each start takes longer than
// what the command then does.
package clitest

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
	"github.com/hrun-dev/hrun/internal/dev/testenv/waittest"
)

func TestMain(m *testing.M) {
	if os.Getenv("HRUN_HISTORY") == "" { // only scripts, which have a home of their own, record their runs
		_ = os.Setenv("HRUN_HISTORY", "off")
	}
	testscript.Main(isolated{m}, map[string]func(){
		"hrun": func() {
			os.Exit(cli.Main(cli.Of("toy", "files in a directory", defaults), cli.Of("toy/again", "the same", defaults)))
		},
		"hrun-app":      func() { os.Exit(cli.Main(cli.Of("app", "a program with a password", app{}))) },
		"hrun-page":     func() { os.Exit(cli.Main(cli.Of("page", "one file", page{Greeting: "Hello"}))) },
		"hrun-compiler": compiler,
		"hrun-unit":     func() { os.Exit(cli.Main(cli.Of("unit", "a service and its file", unit{}))) },
		"hrun-role":     func() { os.Exit(cli.Main(cli.Of("site", "an Ansible role", borrower{}))) },
		"hrun-gorole":   goRoleProgram,
		"hrun-stored":   storedProgram,
		"hrun-built":    func() { os.Exit(cli.Main(cli.Of("built", "build, then start", built{}))) },
		"hrun-desk":     deskProgram,
		"hrun-stopped":  stoppedProgram,
		"mac":           mac,
		"site":          func() { os.Exit(cli.Main(cli.Of("tagged", "tasks with tags", tagged{}))) },
		"hrun-leak": func() {
			os.Exit(cli.Main(cli.Of("leak", "secrets, wherever they can be said", leak{})))
		},
	})
}

// isolated applies to the tests, but not to the commands that they start.
type isolated struct{ *testing.M }

func (m isolated) Run() int {
	commands, _, _ := strings.Cut(os.Getenv("PATH"), ":") // they must still come before an installed hrun
	if err := errors.Join(testenv.Isolate(), os.Setenv("PATH", commands+":"+os.Getenv("PATH"))); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.M.Run()
}

func TestScripts(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir:   "testdata",
		Setup: setup,
		Cmds:  commands(),
	})
}

func commands() map[string]func(*testscript.TestScript, bool, []string) {
	return map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "ndjson": ndjson, "await": await, "need": need}
}

// scriptTest is the key of a script's own test among its values.
type scriptTest struct{}

// need WHAT... skips the rest of the script unless this machine has each: root, namespaces or a program.
func need(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: need what...")
	}
	testenv.NeedListed(ts.Value(scriptTest{}).(testing.TB), args...)
}

// setup makes a home, the directory of the toy's files and that of the host's
// state, and writes the work directory and a shut port into the inventories.
func setup(env *testscript.Env) error {
	env.Setenv("HOME", filepath.Join(env.WorkDir, "home"))
	env.Setenv("HRUN_HISTORY", "on")
	port := strconv.Itoa(porttest.Reserve(env.T().(testing.TB)))
	env.Values[scriptTest{}] = env.T()
	env.Setenv("SHUT", port)
	env.Setenv("GORACE", os.Getenv("GORACE"))
	for _, dir := range []string{"home", "out", "state"} {
		if err := os.Mkdir(filepath.Join(env.WorkDir, dir), 0o755); err != nil {
			return err
		}
	}
	return filepath.WalkDir(env.WorkDir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".yaml") && !strings.HasSuffix(path, ".json") {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		written := strings.NewReplacer("$WORK", env.WorkDir, "$SHUT", port).Replace(string(text))
		return os.WriteFile(path, []byte(written), 0o600)
	})
}

// exits STATUS COMMAND... runs the command, which must exit with that status.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits status command...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	var exit *exec.ExitError
	if err := ts.Exec(args[1], args[2:]...); errors.As(err, &exit) {
		got = exit.ExitCode()
	} else {
		ts.Check(err)
	}
	if got != want {
		ts.Fatalf("%s exited with %d, want %d", args[1], got, want)
	}
}

// ndjson KIND checks that standard output has one object per line, each with the common keys, and that
// the last is of that kind.
func ndjson(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: ndjson kind")
	}
	last := ""
	for line := range strings.Lines(ts.ReadFile("stdout")) {
		var object struct {
			V    int
			Time time.Time
			Kind string
		}
		if err := json.Unmarshal([]byte(line), &object); err != nil {
			ts.Fatalf("%q: %v", line, err)
		}
		if !strings.HasPrefix(line, `{"v":1,"time":"`) || object.Time.IsZero() {
			ts.Fatalf("%q does not begin with version and time", line)
		}
		last = object.Kind
	}
	if last != args[0] {
		ts.Fatalf("the last object is of kind %q, want %q", last, args[0])
	}
}

// await FILE waits until the file exists.
func await(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: await file")
	}
	for end := time.Now().Add(waittest.Limit); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if _, err := os.Stat(ts.MkAbs(args[0])); err == nil {
			return
		}
	}
	ts.Fatalf("%s did not appear within %v", args[0], waittest.Limit)
}
