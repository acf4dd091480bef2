package main

import (
	"context"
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
	formats   []string // of the packages for Linux, as nfpm names them
}

var semanticVersion = regexp.MustCompile(`^v(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}(-[0-9A-Za-z.-]+)?$`)

func (r release) dir() string  { return filepath.Join("bin", r.version) }
func (r release) sums() string { return filepath.Join(r.dir(), "SHA256SUMS") }

func (r release) binary(p program, platform string) string {
	return filepath.Join(r.dir(), p.name+"-"+r.version+"-"+platform)
}

// create makes the tag and the signed files, or neither.
func (r release) create(ctx context.Context) error {
	if err := r.check(ctx); err != nil {
		return err
	}
	// The tag comes first, because Go takes the version of a binary from it.
	if err := createTag(ctx, r.version, r.key); err != nil {
		return err
	}
	err := r.build(ctx)
	if err == nil {
		_, err = run(ctx, "ssh-keygen", "-q", "-Y", "sign", "-n", "hrun-release", "-f", r.key, r.sums())
	}
	if err != nil {
		_, untag := run(context.WithoutCancel(ctx), "git", "tag", "--delete", r.version)
		return errors.Join(err, untag, os.RemoveAll(r.dir()))
	}
	return nil
}

// rebuild makes the files of an existing tag, without the signature.
func (r release) rebuild(ctx context.Context) error {
	if err := r.check(ctx); err != nil {
		return err
	}
	if err := r.build(ctx); err != nil {
		return errors.Join(err, os.RemoveAll(r.dir()))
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
	// An empty variable would not override "go env -w".
	switch experiment, err := run(ctx, "go", "env", "GOEXPERIMENT"); {
	case err != nil:
		return err
	case strings.TrimSpace(experiment) != "":
		return fmt.Errorf(`GOEXPERIMENT is %s, so the build would not be reproducible: unset it, and run "go env -u GOEXPERIMENT"`, strings.TrimSpace(experiment))
	}
	changes, err := run(ctx, "git", "status", "--porcelain", "--untracked-files=normal")
	if err == nil && changes != "" {
		return fmt.Errorf("there are uncommitted changes:\n%s", changes)
	}
	return err
}

// run returns the output of a command, which can ask for a passphrase or a touch.
func run(ctx context.Context, argv ...string) (string, error) { return runIn(ctx, "", argv...) }

func runIn(ctx context.Context, dir string, argv ...string) (string, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir, cmd.Stdin, cmd.Stderr = dir, os.Stdin, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", strings.Join(argv, " "), err)
	}
	return string(out), nil
}
