package servertest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// Program returns the path of Temporal's command. It takes the first that it can get:
// $HRUN_TEMPORAL_SERVER, the one in PATH, an earlier installation in the user's cache,
// conda-forge's if there is micromamba, or a build from source, which takes minutes.
func Program(t testing.TB) string {
	t.Helper()
	given := os.Getenv("HRUN_TEMPORAL_SERVER")
	path, err := exec.LookPath(cmp.Or(given, "temporal"))
	if err != nil && given == "" {
		path, err = install()
	}
	if err != nil {
		t.Fatalf("no Temporal server; set HRUN_TEMPORAL_SERVER to the temporal command: %v", err)
	}
	return path
}

func install() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "hrun-temporal")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	// The tests of several packages start at once.
	lock, err := os.Open(dir)
	if err != nil {
		return "", err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return "", err
	}
	path := filepath.Join(dir, "temporal")
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	fetching := fetch(path)
	if fetching == nil {
		return path, nil
	}
	if err := build(path); err != nil {
		return "", errors.Join(fetching, err)
	}
	return path, nil
}

func fetch(path string) error {
	prefix := filepath.Join(filepath.Dir(path), "conda")
	if _, err := run("micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge", "temporalio-cli"); err != nil {
		return err
	}
	return os.Rename(filepath.Join(prefix, "bin", "temporal"), path)
}

func build(path string) error {
	dir, err := run("go", "list", "-f", "{{.Dir}}", "github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest")
	if err != nil {
		return err
	}
	if _, err := run("go", "build", "-C", filepath.Join(dir, "tools"), "-buildvcs=false", "-o", path+".new", "github.com/temporalio/cli/cmd/temporal"); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func run(name string, args ...string) (stdout string, err error) {
	var stderr strings.Builder
	cmd := exec.Command(name, args...)
	cmd.Env, cmd.Stderr = append(cmd.Environ(), "CGO_ENABLED=0"), &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", cmd, err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}
