package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
)

var licenseFile = regexp.MustCompile(`(?i)^[_-]?(licen[cs]e|copying|notice)([.-](txt|md|mit|bsd|apache.*))?$`)

// licenses returns the licenses of hrun, of Go and of the modules, most of which require
// that a binary comes with a copy. It fails if one of them has none.
func licenses(ctx context.Context, t tag, p program, modules []*debug.Module) ([]string, error) {
	goroot, err := run(ctx, t.goFor(native, "env", "GOROOT")...)
	if err != nil {
		return nil, err
	}
	dirs := "hrun .\nGo " + goroot
	var paths []string
	for _, m := range modules {
		paths = append(paths, m.Path)
	}
	slices.Sort(paths)
	if len(paths) > 0 {
		listed, err := runIn(ctx, p.module, append(t.goFor(native, "list", "-m", "-f", "{{.Path}} {{.Dir}}"), slices.Compact(paths)...)...)
		if err != nil {
			return nil, err
		}
		dirs += listed
	}
	var all []string
	for line := range strings.Lines(dirs) {
		name, dir, _ := strings.Cut(strings.TrimSpace(line), " ")
		text, err := licensesIn(dir)
		if err == nil && text == nil && name == "Go" { // Homebrew moves it
			text, err = licensesIn(filepath.Dir(dir))
		}
		if err != nil {
			return nil, err
		}
		if text == nil {
			return nil, fmt.Errorf("%s has no license in %s", name, dir)
		}
		all = append(all, fmt.Sprintf("%s\n%s\n\n%s", name, strings.Repeat("=", len(name)), text))
	}
	return all, nil
}

func licensesIn(dir string) (all []byte, err error) {
	files, err := os.ReadDir(dir)
	for _, f := range files {
		if f.IsDir() || !licenseFile.MatchString(f.Name()) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			return nil, err
		}
		all = append(append(all, text...), '\n')
	}
	return all, err
}
