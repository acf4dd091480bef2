package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// compileAsDependency compiles hrun as another module gets it, which Go caches apart. Several
// tests build such a module at the same time, and each would otherwise compile all of hrun.
func (r *results) compileAsDependency(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "hrun-dependent-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := writeDependent(dir, r.top); err != nil {
		return err
	}
	began := time.Now()
	cmd := goCommand(ctx, "build", "-C", dir, module+"/cmd/hrun/cli", module+"/recipes/recipestest")
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("compiling hrun as a dependency: %w", err)
	}
	r.took("Compiling hrun as a dependency", began, cmd.ProcessState)
	return nil
}

// writeDependent makes dir a module that requires the hrun in clone.
func writeDependent(dir, clone string) error {
	own, err := os.ReadFile(filepath.Join(clone, "go.mod"))
	if err != nil {
		return err
	}
	sums, err := os.ReadFile(filepath.Join(clone, "go.sum"))
	if err != nil {
		return err
	}
	mod := strings.Replace(string(own), module, "dependent", 1)
	mod += fmt.Sprintf("require %s v0.0.0\nreplace %[1]s => %q\n", module, clone)
	return errors.Join(
		os.WriteFile(filepath.Join(dir, "go.mod"), []byte(mod), 0o644),
		os.WriteFile(filepath.Join(dir, "go.sum"), sums, 0o644),
	)
}
