package ship

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

const emptyMain = "package main\n\nfunc main() {}\n"

func module(t *testing.T, source string) Service {
	t.Setenv("GOWORK", "off")
	return Service{Package: directory(t, fstest.MapFS{"go.mod": {Data: []byte("module example.org/app\n\ngo 1.22\n")}, "main.go": {Data: []byte(source)}})}
}

func compile(ctx context.Context, t *testing.T, s Service, machine string) tasks.Upload {
	t.Helper()
	source, err := s.binaryFor(ctx, machine)
	if err != nil || source.File.Path == "" {
		t.Fatalf("there is no program to upload: %v", err)
	}
	return source.File
}

func TestProgramDependsOnlyOnItsSource(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod") // in place of the caller's, which may have -trimpath
	plain := compile(t.Context(), t, module(t, emptyMain), "x86_64")
	checkout := module(t, emptyMain)
	git := exec.CommandContext(t.Context(), "sh", "-c", "git init && git add . && git -c user.name=a -c user.email=a@example.org commit --no-gpg-sign -m a")
	git.Dir = checkout.Package
	if out, err := git.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Setenv("GOAMD64", "v3")
	t.Setenv("GOOS", "darwin")
	if compile(t.Context(), t, checkout, "x86_64") != plain {
		t.Error("another checkout gives another program")
	}
}

func TestRunCompilesOnceForEachArchitecture(t *testing.T) {
	run := program.WithBuild(t.Context(), func(b *program.Build) { b.Answers = &program.Answers{} })
	s := module(t, emptyMain)
	amd := compile(run, t, s, "x86_64")
	arm := compile(run, t, s, "aarch64")
	if err := checkBinary(arm.Path, "x86_64"); !strings.Contains(fmt.Sprint(err), "for aarch64, but the host is x86_64") || checkBinary(amd.Path, "x86_64") != nil {
		t.Errorf("the programs are not those of their architectures: %v", err)
	}
	if err := os.WriteFile(s.Package+"/main.go", []byte("package main\n\nfunc main() { missing() }\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if compile(run, t, s, "x86_64") != amd {
		t.Error("the same run gets another program")
	}
	_, err := s.binaryFor(t.Context(), "x86_64")
	if !strings.Contains(fmt.Sprint(err), "main.go:3:15: undefined: missing") {
		t.Errorf("the next run gets %v", err)
	}
}

func TestLibraryIsNoProgram(t *testing.T) {
	_, err := module(t, "package app\n").binaryFor(t.Context(), "x86_64")
	if !strings.Contains(fmt.Sprint(err), "is not a main package") {
		t.Error(err)
	}
}
