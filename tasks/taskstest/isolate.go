package taskstest

import (
	"bufio"
	"os"
	"os/exec"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Isolate runs all later scripts in new namespaces that last until the test
// ends, so that tasks cannot affect the local machine. The flags are those of
// unshare(1): "-m" for mounts, "-n" for the network. It needs root.
func (h *Host) Isolate(flags ...string) {
	h.t.Helper()
	h.Shell.Argv = slices.Concat(h.hold(":", flags...), h.Shell.Argv)
}

// Mount runs script once in a new mount namespace, which all later scripts use
// until the test ends. It needs root.
func (h *Host) Mount(script sh.Script) {
	h.t.Helper()
	h.Shell.enter = h.hold(script, "-m")
}

// hold creates namespaces, runs script in them, and returns the command that
// enters them.
func (h *Host) hold(script sh.Script, flags ...string) []string {
	h.t.Helper()
	testenv.NeedRoot(h.t)
	// The holder exits when its input closes, even if the test is killed.
	argv := slices.Concat(h.Shell.enter, []string{"unshare"}, flags, []string{"sh", "-c", "{ " + string(script) + "\n} && echo held && exec cat"})
	hold := exec.Command(argv[0], argv[1:]...)
	hold.Env = append(os.Environ(), h.Shell.Env...)
	hold.Stderr = os.Stderr
	in, err := hold.StdinPipe()
	if err != nil {
		h.t.Fatal(err)
	}
	out, err := hold.StdoutPipe()
	if err != nil {
		h.t.Fatal(err)
	}
	if err := hold.Start(); err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(func() {
		_ = in.Close()
		_ = hold.Wait()
	})
	if held, err := bufio.NewReader(out).ReadString('\n'); held != "held\n" {
		h.t.Fatalf("cannot make namespaces %q: %v", flags, err)
	}
	return slices.Concat([]string{"nsenter", "-t", strconv.Itoa(hold.Process.Pid)}, flags, []string{"--"})
}
