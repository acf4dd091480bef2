package main

import (
	"bytes"
	"compress/gzip"
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

//go:embed nfpm.yaml
var nfpmConfig []byte

// tools is the module that pins nfpm.
const tools = "cmd/internal/release/tools"

// pack writes a package in each format for each binary of hrun for Linux.
func (r release) pack(ctx context.Context, t tag, licenses []byte) error {
	if len(r.formats) == 0 {
		return nil
	}
	files, err := r.contents(ctx, t)
	if err != nil {
		return err
	}
	files["copyright"] = licenses
	nfpm, err := runIn(ctx, tools, t.goFor(native, "tool", "-n", "nfpm")...)
	if err != nil {
		return err
	}
	stage, err := os.MkdirTemp("", "hrun-release-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(stage)
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(stage, name), content, 0o644); err != nil {
			return err
		}
	}
	for _, platform := range r.platforms {
		arch, linux := strings.CutPrefix(platform, "linux-")
		if !linux {
			continue
		}
		binary, err := filepath.Abs(r.binary(hrun(), platform))
		if err != nil {
			return err
		}
		for _, format := range r.formats {
			if _, err := runIn(ctx, stage, "env", "-i", "TZ=UTC", fmt.Sprint("SOURCE_DATE_EPOCH=", t.date.Unix()),
				"VERSION="+t.version, "MAINTAINER="+t.tagger, "ARCH="+arch, "BINARY="+binary,
				strings.TrimSpace(nfpm), "package", "--packager", format, "--target", binary+"."+format); err != nil {
				return err
			}
		}
	}
	return nil
}

// contents returns the files that nfpm.yaml names, apart from the binary and the licenses.
func (r release) contents(ctx context.Context, t tag) (map[string][]byte, error) {
	if !slices.Contains(r.platforms, native) {
		return nil, fmt.Errorf("the man pages need a binary for this machine, %s", native)
	}
	files := map[string][]byte{
		"nfpm.yaml":    nfpmConfig,
		"changelog.gz": compress(debianChangelog(t)),
		"lintian":      []byte("# Go links statically.\nhrun: statically-linked-binary\n"),
	}
	m, pages := manual{binary: r.binary(hrun(), native), tag: t}, map[string]string{}
	if err := m.pages(ctx, pages, "Configure servers over SSH"); err != nil {
		return nil, err
	}
	for name, page := range pages {
		files[name+".1.gz"] = compress(page)
	}
	for _, shell := range []string{"bash", "zsh", "fish"} {
		script, err := m.ask(ctx, "completion", shell)
		if err != nil {
			return nil, err
		}
		files["completion."+shell] = []byte(script)
	}
	return files, nil
}

// debianChangelog returns the entry that Debian's policy requires.
func debianChangelog(t tag) string {
	return fmt.Sprintf("hrun (%s) stable; urgency=medium\n\n  * See https://github.com/hrun-dev/hrun/blob/%s/CHANGELOG.md\n\n -- %s  %s\n",
		strings.Replace(t.version[1:], "-", "~", 1), t.version, t.tagger, t.date.Format(time.RFC1123Z))
}

func compress(text string) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid
	_, _ = w.Write([]byte(text))                          // a buffer never fails
	_ = w.Close()
	return b.Bytes()
}
