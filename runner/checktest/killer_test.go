package checktest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// killer ends the shells of local hosts with SIGKILL, at a point that a seed can repeat: when they start the
// Nth of the programs that read or change files. Later shells end at their first.
type killer struct {
	t   *testing.T
	dir string
}

// wrapper counts a program, and then runs it or kills its process group. Each shell of a host has its own.
const wrapper = `#!/bin/sh
echo >>%[1]s/started
read -r limit <%[1]s/limit
if [ "$limit" != 0 ] && [ "$(wc -l <%[1]s/started)" -ge "$limit" ]; then
	echo >%[1]s/killed
	read -r stat </proc/self/stat
	set -- ${stat##*") "}
	[ "$3" = %[3]d ] || kill -9 0
	exit 137
fi
exec %[2]s "$@"
`

func newKiller(t *testing.T) *killer {
	k := &killer{t, t.TempDir()}
	for _, name := range []string{"chmod", "chown", "cp", "ln", "mkdir", "mv", "rm", "rmdir", "sha256sum", "sync"} {
		real, err := exec.LookPath(name)
		must(t, err)
		must(t, os.WriteFile(filepath.Join(k.dir, name), fmt.Appendf(nil, wrapper, k.dir, real, syscall.Getpgrp()), 0o755))
	}
	k.arm(0)
	return k
}

func (k *killer) options() runner.Options {
	prefix := func(inventory.Host) []string { return []string{"env", "PATH=" + k.dir + ":" + os.Getenv("PATH")} }
	return runner.Options{Dialers: transport.ByKind{inventory.Local: local.Prefix(prefix)}}
}

// arm starts to count again, up to a point. With 0, nothing is killed.
func (k *killer) arm(point int) {
	if k != nil {
		write(k.t, k.dir, "started", "")
		write(k.t, k.dir, "killed", "")
		write(k.t, k.dir, "limit", fmt.Sprintln(point))
	}
}

// hasKilled reports whether the point has been reached since arm.
func (k *killer) hasKilled() bool {
	killed, err := os.ReadFile(filepath.Join(k.dir, "killed"))
	must(k.t, err)
	return len(killed) > 0
}

// point returns the one that is at a part of the programs that were started since arm, or 0 for 0.
func (k *killer) point(part float64) int {
	if part == 0 {
		return 0
	}
	started, err := os.ReadFile(filepath.Join(k.dir, "started"))
	must(k.t, err)
	return 1 + int(part*float64(len(started)))
}
