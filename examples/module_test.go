package examples_test

import (
	"bytes"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

// TestGoGet publishes the checkout to a module proxy in a directory, and uses it from another
// module. Dependencies come from the module cache, so it needs no network.
func TestGoGet(t *testing.T) {
	// The version is part of the key of the build cache, and other tests have built this one.
	hrun := module.Version{Path: "github.com/hrun-dev/hrun", Version: "v0.0.0"}
	var archive bytes.Buffer
	if err := zip.CreateFromDir(&archive, hrun, ".."); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	published := "proxy/" + hrun.Path + "/@v/" + hrun.Version
	if err := os.CopyFS(dir, fstest.MapFS{
		published + ".zip":  {Data: archive.Bytes()},
		published + ".mod":  {Data: read(t, "../go.mod")},
		published + ".info": {Data: []byte(`{"Version": "v0.0.0"}`)},
		"edge/go.mod":       {Data: []byte("module example.org/edge\n\ngo 1.27.0\n")},
		"edge/main.go":      {Data: read(t, "testdata/edge.go")},
	}); err != nil {
		t.Fatal(err)
	}
	var env []string
	run := func(args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "go", args...)
		cmd.Dir, cmd.Env = dir+"/edge", append(os.Environ(), env...)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("go %s: %v\n%s", args, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	env = []string{
		"GOPROXY=file://" + dir + "/proxy,file://" + run("env", "GOMODCACHE") + "/cache/download", "GONOPROXY=none", "GOSUMDB=off",
		"GOMODCACHE=" + dir + "/cache", "GOFLAGS=-modcacherw " + run("env", "GOFLAGS"), "GOWORK=off", "GOTOOLCHAIN=local",
	}
	run("get", hrun.Path+"/runner@"+hrun.Version)
	if got := run("run", "."); got != "42" {
		t.Errorf("the program printed %q", got)
	}
	if heavy := regexp.MustCompile(`cobra|lipgloss|chromedp`).Find(read(t, dir+"/edge/go.mod")); heavy != nil {
		t.Errorf("a program that imports the runner requires %s", heavy)
	}
}

func TestExamplesAreShort(t *testing.T) {
	for _, name := range []string{"controller", "corp", "embed", "motd", "service"} {
		if lines := bytes.Count(read(t, name+"/main.go"), []byte("\n")); lines >= 100 {
			t.Errorf("%s has %d lines", name, lines)
		}
	}
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}
