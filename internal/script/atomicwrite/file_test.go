package atomicwrite_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestSetIDBitsGoWithTheOwner(t *testing.T) {
	testenv.NeedRoot(t)
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		for dir := h.Root; dir != os.TempDir() && dir != "/"; dir = filepath.Dir(dir) {
			h.Run(sh.Cmd("chmod", "a+rx", dir))
		}
		h.Run(`cd "$ROOT" && mkdir -m 777 d && cd d && touch given kept taken && chown 1:1 * && chmod 6755 *`)
		replace := func(name, owner, want string) {
			t.Helper()
			f := atomicwrite.File{Path: h.Root + "/d/" + name, Fill: atomicwrite.Text("new"), Owner: owner, Inherit: atomicwrite.WhatIsAllowed}
			if r := h.Run(sh.Lines(f.Script(), sh.Cmd("stat", "-c", "%a %u", f.Path))); r.Stdout != want+"\n" {
				t.Errorf("%s: %s is %q, want %s: %v", kind, name, r.Stdout, want, r.Err())
			}
		}
		replace("given", ":root", "755 1")
		replace("kept", "daemon:1", "6755 1")
		h.Shell.Argv = append([]string{"/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"}, h.Shell.Argv...)
		replace("taken", "", "755 65534")
	}
}

func TestOwnerWithTwoColonsFails(t *testing.T) {
	h := taskstest.NewHost(t, taskstest.Kinds()[0], nil)
	f := atomicwrite.File{Path: h.Root + "/file", Fill: atomicwrite.Text("new"), Owner: "root:root:root", Inherit: atomicwrite.WhatIsAllowed}
	if r := h.Run(f.Script()); r.Err() == nil {
		t.Error("the file was written, want an error from chown")
	}
}
