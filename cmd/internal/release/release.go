package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// release is one version of the repository in the working directory.
type release struct {
	version   string   // such as v1.2.3
	key       string   // file of the SSH key that signs
	platforms []string // GOOS-GOARCH
}

var semanticVersion = regexp.MustCompile(`^v(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}(-[0-9A-Za-z.-]+)?$`)

func (r release) dir() string { return filepath.Join("bin", r.version) }

// create makes the tag and the files, or neither.
func (r release) create(ctx context.Context) error {
	if err := r.check(ctx); err != nil {
		return err
	}
	// The tag comes first, because Go takes the version of a binary from it.
	if _, err := run(ctx, "git", "-c", "gpg.format=ssh", "tag", "--local-user", r.key, "--message", "hrun "+r.version, r.version); err != nil {
		return err
	}
	if err := r.build(ctx); err != nil {
		_, untag := run(context.WithoutCancel(ctx), "git", "tag", "--delete", r.version)
		return errors.Join(err, untag, os.RemoveAll(r.dir()))
	}
	return nil
}

func (r release) check(ctx context.Context) error {
	if !semanticVersion.MatchString(r.version) {
		return fmt.Errorf("%q is not a version such as v1.2.3", r.version)
	}
	if _, err := os.Stat(r.dir()); err == nil {
		return fmt.Errorf("%s already exists", r.dir())
	}
	changes, err := run(ctx, "git", "status", "--porcelain", "--untracked-files=normal")
	if err == nil && changes != "" {
		return fmt.Errorf("there are uncommitted changes:\n%s", changes)
	}
	return err
}

// build writes the binaries and their signed checksums.
func (r release) build(ctx context.Context) error {
	// Some versions of git create an unsigned tag, and succeed, if signing fails.
	signature, err := run(ctx, "git", "tag", "--list", "--format=%(contents:signature)", r.version)
	if err != nil || strings.TrimSpace(signature) == "" {
		return errors.Join(fmt.Errorf("git did not sign the tag with %s", r.key), err)
	}
	var sums []byte
	for _, platform := range r.platforms {
		goos, goarch, _ := strings.Cut(platform, "-")
		name := "hrun-" + r.version + "-" + platform
		path := filepath.Join(r.dir(), name)
		if _, err := run(ctx, "env", "CGO_ENABLED=0", "GOWORK=off", "GOOS="+goos, "GOARCH="+goarch, "go", "build", "-trimpath", "-buildvcs=true", "-o", path, "./cmd/hrun"); err != nil {
			return err
		}
		binary, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(binary), name)
	}
	path := filepath.Join(r.dir(), "SHA256SUMS")
	if err := os.WriteFile(path, sums, 0o644); err != nil {
		return err
	}
	_, err = run(ctx, "ssh-keygen", "-q", "-Y", "sign", "-n", "hrun-release", "-f", r.key, path)
	return err
}

// run returns the output of a command, which can ask for a passphrase or a touch.
func run(ctx context.Context, argv ...string) (string, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Stdin, cmd.Stderr = os.Stdin, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", strings.Join(argv, " "), err)
	}
	return string(out), nil
}
