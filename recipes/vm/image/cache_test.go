package image_test

import (
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestOtherUsersCannotReachImages(t *testing.T) {
	testenv.NeedRoot(t)
	h := taskstest.NewHost(t, "dash", nil)
	if err := h.Run(sh.Cmd("cd", h.Root) + " && mkdir -p images/one && : >images/one/sudo && chmod -R 755 .").Err(); err != nil {
		t.Fatal(err)
	}
	cache, err := os.Open(h.Root) // handed over open, because the directories above are private
	if err != nil {
		t.Fatal(err)
	}
	defer cache.Close()
	reachable := func() bool {
		cmd := exec.Command("test", "-e", "/dev/stdin/images/one/sudo")
		cmd.Stdin, cmd.SysProcAttr = cache, &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
		return cmd.Run() == nil
	}
	before := reachable()
	if _, r := h.Apply(image.CacheIn(h.Root)); r.Err() != nil || !before || reachable() {
		t.Errorf("reachable before: %t, after: %t, %v", before, reachable(), r.Err())
	}
}
