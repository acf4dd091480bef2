package ansibleplaybook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// called has the arguments for which testdata/recorded has the calls that Ansible 2.14 makes to the callback in
// testdata/calls, and those of a current release. TestSoakCalls checks those files, and rewrites them with -update.
var called = map[string]string{
	"tasks": "tasks.yml -D -e stage=test",
	"plays": "plays.yml limit.yml --skip-tags y",
	"fatal": "fatal.yml -C -l web",
}

func TestCallbacksGetAnsiblesCalls(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	for name := range called {
		t.Run(name, func(t *testing.T) {
			newProject(t).compareCalls(name, "2.14", "PATH=/usr/bin:/bin ../bin/ansible-playbook", false)
		})
	}
}

// compareCalls runs a command in a copy of testdata/calls.
func (p project) compareCalls(name, release, command string, update bool) {
	p.must(os.CopyFS(p.path("calls"), os.DirFS("testdata/calls")))
	p.write("calls/group_vars/all.yml", p.read("group_vars/all.yml"))
	stdout, stderr, status := p.run("cd calls && " + command + " " + called[name])
	got := fmt.Sprintf("%sexit code %d\n", p.read("calls/calls.txt"), status)
	file := filepath.Join("testdata/recorded", "calls-"+name+"-"+release+".txt")
	if update {
		p.must(os.WriteFile(file, []byte(got), 0o644))
	}
	recording, err := os.ReadFile(file)
	p.must(err)
	want := string(recording)
	if release == "2.14" && strings.Contains(command, "../bin/") { // the recap is hrun's, which counts an included role, as later releases do
		want = strings.Replace(want, "a {'ok': 16,", "a {'ok': 17,", 1)
	}
	if diff := udiff.Unified("recorded", "called", want, got); diff != "" {
		p.Errorf("%s\n%s%s", diff, stdout, stderr)
	}
}
