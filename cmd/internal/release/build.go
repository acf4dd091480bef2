package main

import (
	"context"
	"crypto/sha256"
	"debug/buildinfo"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
)

// native is the platform of this machine.
const native = runtime.GOOS + "-" + runtime.GOARCH

// program is a command that a release has a binary of for each platform.
type program struct{ name, module, pkg string } // pkg is relative to the module's directory

func hrun() program     { return program{"hrun", ".", "./cmd/hrun"} }
func temporal() program { return program{"hrun-temporal", "cmd/hrun-temporal", "."} }

// versionVariable gives a program the version of the release, if its module has no tag of its own.
const versionVariable = "github.com/hrun-dev/hrun/cmd/hrun/internal/gotool.released"

// build writes all files but the signature. They depend only on the commit and its tag.
func (r release) build(ctx context.Context) error {
	t, err := readTag(ctx, r.version)
	if err != nil {
		return err
	}
	packaged, err := r.buildProgram(ctx, t, hrun())
	if err != nil {
		return err
	}
	others, err := r.buildProgram(ctx, t, temporal())
	if err != nil {
		return err
	}
	others = slices.DeleteFunc(others, func(notice string) bool { return slices.Contains(packaged, notice) })
	if err := os.WriteFile(filepath.Join(r.dir(), "LICENSES.txt"), []byte(strings.Join(slices.Concat(packaged, others), "")), 0o644); err != nil {
		return err
	}
	if err := r.pack(ctx, t, []byte(strings.Join(packaged, ""))); err != nil {
		return err
	}
	return r.writeSums()
}

// buildProgram writes the binaries and their SBOMs, and returns the licenses of their code.
func (r release) buildProgram(ctx context.Context, t tag, p program) ([]string, error) {
	var modules []*debug.Module
	for _, platform := range r.platforms {
		info, err := r.compile(ctx, t, p, platform)
		if err != nil {
			return nil, err
		}
		if err := writeSBOM(r.binary(p, platform), info, t.date); err != nil {
			return nil, err
		}
		modules = append(modules, slices.DeleteFunc(info.Deps, inRepository)...)
	}
	return licenses(ctx, t, p, modules)
}

// compile returns the modules of the binary. Those of this repository have the release's version.
func (r release) compile(ctx context.Context, t tag, p program, platform string) (*debug.BuildInfo, error) {
	path, err := filepath.Abs(r.binary(p, platform))
	if err != nil {
		return nil, err
	}
	ldflags := "-ldflags=-s -w -X " + versionVariable + "=" + r.version
	if _, err := runIn(ctx, p.module, t.goFor(platform, "build", "-buildvcs=true", ldflags, "-o", path, p.pkg)...); err != nil {
		return nil, err
	}
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if p == hrun() && info.Main.Version != r.version {
		return nil, fmt.Errorf("the binary has version %s, not %s: build in a full clone, at a commit with no higher tag", info.Main.Version, r.version)
	}
	info.Main.Version = r.version
	for _, m := range info.Deps {
		if inRepository(m) {
			m.Version = r.version
		}
	}
	return info, nil
}

func inRepository(m *debug.Module) bool {
	return m.Replace != nil && strings.HasPrefix(m.Replace.Path, ".")
}

// writeSums lists every file of the directory.
func (r release) writeSums() error {
	files, err := os.ReadDir(r.dir())
	if err != nil {
		return err
	}
	var sums []byte
	for _, f := range files {
		sum, err := digest(filepath.Join(r.dir(), f.Name()))
		if err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%s  %s\n", sum, f.Name())
	}
	return os.WriteFile(r.sums(), sums, 0o644)
}

func digest(path string) (string, error) {
	content, err := os.ReadFile(path)
	return fmt.Sprintf("%x", sha256.Sum256(content)), err
}
