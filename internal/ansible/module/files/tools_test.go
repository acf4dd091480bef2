package files

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestWithoutRsyncFilterFilesAreRefused(t *testing.T) {
	for _, dir := range []string{"src/top", "src/top/sub", "src", "to/top", "to/top/old", "to"} {
		s := newScene(t, "dash", sh.Script("mkdir -p src/top/sub to/top/old && touch "+dir+"/.rsync-filter"))
		s.refuses("synchronize", args{"src": "src/top/", "dest": s.Root + "/to/top", "delete": true}, ".rsync-filter needs rsync")
		s.prints("ls to/top", "old")
	}
}

func TestWithoutRsyncAnOptionMayBeTwoWords(t *testing.T) {
	s := newScene(t, "dash", `mkdir -p src/cache to && touch src/app`)
	s.Expect("synchronize", args{"src": "src/", "dest": s.Root + "/to", "rsync_opts": []string{"--exclude", "cache"}}, nil)
	s.prints("ls to", "app")
}

func TestUnarchiveKeepsALinkToADirectory(t *testing.T) {
	s := newScene(t, "dash", `mkdir -p src/logs to real && echo x >src/logs/a && tar -C src -cf a.tar logs && ln -s ../real to/logs`)
	a := args{"src": s.Root + "/a.tar", "dest": s.Root + "/to", "remote_src": true, "extra_opts": "--keep-directory-symlink"}
	s.Expect("unarchive", a, module.Result{"changed": true})
	s.Expect("unarchive", a, module.Result{"changed": false})
	s.prints("cat real/a", "x")
}

func TestUnarchiveLeavesPresetOptionsToAnsible(t *testing.T) {
	s := newScene(t, "dash", `mkdir -p src/top to && touch src/top/a && tar -C src -cf a.tar top`)
	s.Shell.Env = append(s.Shell.Env, "TAR_OPTIONS=--strip-components=1")
	_, err := s.Module("unarchive", args{"src": s.Root + "/a.tar", "dest": s.Root + "/to", "remote_src": true})
	if !module.IsUnsupported(err) || !strings.Contains(err.Error(), "TAR_OPTIONS") {
		t.Errorf("got %v", err)
	}
	s.prints("ls to", "")
}
