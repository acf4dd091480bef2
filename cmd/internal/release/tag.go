package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// tag holds every input of a build other than the source, so that anyone can repeat it.
type tag struct {
	version   string
	toolchain string // such as go1.27.3
	tagger    string // Name <address>
	date      time.Time
}

// builtWith starts the line of a tag's message that names the toolchain.
const builtWith = "Built with "

func createTag(ctx context.Context, version, key string) error {
	toolchain, err := run(ctx, "go", "env", "GOVERSION")
	if err != nil {
		return err
	}
	_, err = run(ctx, "git", "-c", "gpg.format=ssh", "tag", "--local-user", key, "--message", "hrun "+version+"\n\n"+builtWith+toolchain, version)
	return err
}

// readTag fails unless the tag has a signature and is checked out. It does not verify
// the signature.
func readTag(ctx context.Context, version string) (tag, error) {
	const format = "%(taggername) %(taggeremail)%00%(taggerdate:iso-strict)%00%(contents:body)%00%(contents:signature)"
	out, err := run(ctx, "git", "tag", "--list", "--points-at=HEAD", "--format="+format, version)
	if err != nil {
		return tag{}, err
	}
	f := strings.Split(out, "\x00")
	if len(f) != 4 {
		return tag{}, fmt.Errorf("this commit does not have the tag %[1]s: run \"git checkout %[1]s\"", version)
	}
	if strings.TrimSpace(f[3]) == "" { // some versions of git create the tag, and succeed, if signing fails
		return tag{}, fmt.Errorf("the tag %s is not signed", version)
	}
	_, rest, _ := strings.Cut(f[2], builtWith)
	words := strings.Fields(rest)
	if len(words) == 0 {
		return tag{}, fmt.Errorf("the tag %s does not name its version of Go", version)
	}
	date, err := time.Parse(time.RFC3339, f[1])
	return tag{version: version, toolchain: words[0], tagger: f[0], date: date.UTC()}, err
}

// goFor returns a go command that builds for a platform. It overrides the user's settings
// that would change the result, except GOEXPERIMENT, which [release.check] refuses.
func (t tag) goFor(platform string, args ...string) []string {
	goos, goarch, _ := strings.Cut(platform, "-")
	return slices.Concat([]string{
		"env", "GOTOOLCHAIN=" + t.toolchain, "GOOS=" + goos, "GOARCH=" + goarch, "CGO_ENABLED=0", "GOWORK=off",
		"GOFLAGS=-trimpath", "GOAMD64=v1", "GOARM64=v8.0", "GOFIPS140=off", "go",
	}, args)
}
