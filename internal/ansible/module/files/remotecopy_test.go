package files

import (
	"maps"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The expectations are those of ansible-core 2.20.
func TestRemoteFileReplacesModeOwnerAndTime(t *testing.T) {
	testenv.NeedRoot(t)
	for _, kind := range []string{"dash", "busybox"} {
		t.Run(kind, func(t *testing.T) {
			s := newScene(t, kind, `echo key >key && chmod 600 key && touch -d '2020-01-02 03:04:05' key && echo old >old && chown 1:1 old`)
			for _, dest := range []string{"old", "new"} {
				s.Expect("copy", args{"src": "key", "dest": dest, "remote_src": true}, module.Result{"changed": true})
			}
			s.prints(`stat -c '%a %u' old new && date -r old +%Y && date -r new +%Y`, "600 0 644 0 2020 2020")
		})
	}
}

// Ansible would leave the first three setuid root.
func TestRemoteCopyTakesNoSetIDBitsOfAnotherUser(t *testing.T) {
	testenv.NeedRoot(t)
	s := newScene(t, "dash", `mkdir app && echo x >app/f && chown 1:1 app/f && chmod 6755 app/f && touch a b c`)
	s.Expect("copy", args{"src": "app/f", "dest": "a", "remote_src": true}, nil)
	s.Expect("copy", args{"src": "app/f", "dest": "b", "remote_src": true, "owner": "root"}, nil)
	s.Expect("copy", args{"src": "app/", "dest": "tree", "remote_src": true}, nil)
	s.Expect("copy", args{"src": "app/f", "dest": "c", "remote_src": true, "mode": "preserve"}, nil)
	s.prints(`stat -c %a:%u a b tree/f c`, "755:0 755:0 755:0 6755:0")
}

func TestRemoteDirectoryGetsTheAttributes(t *testing.T) {
	testenv.NeedRoot(t)
	const source = `mkdir -p app/sub opt && echo a >app/f && chmod 604 app/f`
	for name, c := range map[string]struct {
		prepare   sh.Script
		args      args
		dest      string
		paths     sh.Script
		want      string
		unchanged bool
	}{
		"into a directory": {args: args{"dest": "opt"}, dest: "opt/app", paths: "opt opt/app opt/app/sub", want: "755:0 711:2 755:2"},
		"contents":         {args: args{"src": "app/", "dest": "opt"}, dest: "opt/", paths: "opt opt/sub", want: "711:2 755:2"},
		"new directory":    {args: args{"dest": "new"}, dest: "new", paths: "new new/app", want: "711:2 755:2"},
		"new parents":      {args: args{"dest": "a/b/"}, dest: "a/b/app", paths: "a a/b a/b/app a/b/app/sub", want: "701:2 701:2 711:2 755:2"},
		"changed file": {
			prepare: "mkdir opt/app && echo b >opt/app/f && chmod 666 opt/app/f",
			args:    args{"dest": "opt"}, dest: "opt/app", paths: "opt/app/f", want: "604:2",
		},
		"without force": {
			prepare: "mkdir opt/app", args: args{"dest": "opt", "force": false}, dest: "opt/app", paths: "$(find opt)", want: "755:0 755:0",
			unchanged: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, "dash", sh.Lines(source, c.prepare))
			a := args{"src": "app", "remote_src": true, "mode": "0711", "directory_mode": "0701", "owner": "2"}
			maps.Copy(a, c.args)
			s.Expect("copy", a, module.Result{"dest": c.dest, "changed": !c.unchanged})
			s.prints("stat -c %a:%u "+c.paths, c.want)
		})
	}
	newScene(t, "dash", source).refuses("copy", args{"src": "app", "dest": "a/b", "remote_src": true}, "directory a does not exist")
}

func TestRecurseNamesAMissingFind(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	if err := h.Run(`cd "$ROOT" && mkdir tools && for x in stat id; do ln -s "$(command -v $x)" tools; done`).Err(); err != nil {
		t.Fatal(err)
	}
	d := directory{Path: hostfile.Path{Name: h.Root}, Recurse: true, Follow: true}
	d.Attributes.Mode = "700"
	r := h.Run(`PATH=$ROOT/tools` + "\n" + d.Probe())
	if _, err := d.Plan(r.Stdout); r.Err() != nil || !module.IsUnsupported(err) || !strings.Contains(err.Error(), "find") {
		t.Errorf("the probe ends with %v, and the plan with %v", r.Err(), err)
	}
}

func TestEditsOfHugeFilesNameTheFileAndTheLimit(t *testing.T) {
	s := newScene(t, "dash", `truncate -s 17000000 over && yes "$(printf %0999d 0)" | head -c 15999000 >under`)
	for name, line := range map[string]string{"over": "x", "under": strings.Repeat("x", 1000)} {
		_, err := s.Module("lineinfile", args{"path": name, "line": line})
		if !module.IsUnsupported(err) || !strings.Contains(err.Error(), name+" is too large to edit: the limit is 16 MB") {
			t.Errorf("%s: %v", name, err)
		}
	}
	s.prints("stat -c %s over under", "17000000 15999000")
}
