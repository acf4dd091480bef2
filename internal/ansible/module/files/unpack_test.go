package files

import (
	"maps"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// umask replaces the umask that the shell gives later scripts.
func (s scene) umask(mask string) {
	s.Shell.Argv = append([]string{"/bin/sh", "-c", "sed 1s/022/" + mask + `/ | "$@"`, "sh"}, s.Shell.Argv...)
}

func TestUnarchiveLeavesTheModesThatTarGives(t *testing.T) {
	testenv.NeedRoot(t)
	for name, tt := range map[string]struct {
		root bool
		args args
		want string // of top, which the archive only implies, top/file and top/program
	}{
		"a user":                   {want: "750 640 750"},
		"a user, with -p":          {args: args{"extra_opts": "-p"}, want: "750 664 4775"},
		"a user, a symbolic mode":  {args: args{"mode": "g+w"}, want: "770 660 770"},
		"a user, a numeric mode":   {args: args{"mode": "0755"}, want: "755 755 755"},
		"root":                     {root: true, want: "750 664 4775"},
		"root, a symbolic mode":    {root: true, args: args{"mode": "go-w"}, want: "750 644 4755"},
		"root, under the umask":    {root: true, args: args{"extra_opts": "--no-same-permissions"}, want: "750 640 750"},
		"root, the same owner":     {root: true, args: args{"owner": "root", "group": "0"}, want: "750 664 4775"},
		"root, another owner":      {root: true, args: args{"owner": "daemon"}, want: "750 664 775"},
		"root, an owner and a bit": {root: true, args: args{"owner": "daemon", "mode": "u+s"}, want: "4750 4664 4775"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, "dash", `mkdir top to && touch top/file top/program && chmod 664 top/file && chmod 4775 top/program &&
tar cf a.tar top/file top/program && chmod 644 a.tar && chmod 777 to`)
			s.umask("027")
			if !tt.root {
				s.drop()
			}
			a := args{"src": s.Root + "/a.tar", "dest": s.Root + "/to", "remote_src": true}
			maps.Copy(a, tt.args)
			s.Expect("unarchive", a, module.Result{"changed": true})
			s.prints("cd to && stat -c %a top top/file top/program", tt.want)
			s.Expect("unarchive", a, module.Result{"changed": false})
		})
	}
}

func TestUnarchiveRestoresAModeForRoot(t *testing.T) {
	testenv.NeedRoot(t)
	s := newScene(t, "dash", `mkdir to && touch file to/file && chmod 664 file && chmod 644 to/file && tar cf a.tar file`)
	s.Expect("unarchive", args{"src": s.Root + "/a.tar", "dest": s.Root + "/to", "remote_src": true}, module.Result{"changed": true})
	s.prints("stat -c %a to/file", "664")
}

func TestWithoutRsyncNewFilesFollowTheUmask(t *testing.T) {
	for mask, want := range map[string]string{"027": "750 640", "002": "775 664"} {
		s := newScene(t, "dash", `mkdir -p src/dir to && touch src/file && chmod 777 src/dir && chmod 666 src/file`)
		s.umask(mask)
		s.Expect("synchronize", args{"src": "src/", "dest": s.Root + "/to", "perms": false}, module.Result{"changed": true})
		s.prints("stat -c %a to/dir to/file", want)
	}
}

func TestUnarchiveComparesOnlyWhatTarExtracts(t *testing.T) {
	const strip = "--strip-components=1"
	for name, tt := range map[string]struct {
		members string
		options []any
		want    string
	}{
		"the top directory":   {"app", []any{strip}, "bin bin/run"},
		"a separate value":    {"./app", []any{"--strip-components", "2"}, "bin bin/run"},
		"the last value":      {"app", []any{strip, "--strip-components=2"}, "run"},
		"files beside it":     {"run app", []any{strip}, "bin bin/run"},
		"a chosen member":     {"app extra", []any{strip, "app"}, "bin bin/run"},
		"a stripped member":   {"run app extra", []any{strip, "run", "app"}, "bin bin/run"},
		"links beside it":     {"run hard soft app", []any{strip}, "bin bin/run"},
		"directories merging": {"app extra", []any{strip}, "bin bin/more bin/run"},
	} {
		for _, kind := range []string{"dash", "busybox"} {
			t.Run(name+" "+kind, func(t *testing.T) {
				t.Parallel()
				s := newScene(t, kind, `mkdir -p app/bin extra/bin to && chmod 750 to extra/bin && echo 1 >app/bin/run && echo 2 >extra/bin/more &&
echo 3 >run && ln run hard && ln -s app soft && tar cf a.tar `+sh.Script(tt.members))
				a := args{"src": s.Root + "/a.tar", "dest": s.Root + "/to", "remote_src": true, "extra_opts": tt.options}
				s.Expect("unarchive", a, module.Result{"changed": true})
				s.prints("cd to && stat -c %a . && find * | sort", "750 "+tt.want)
				s.Expect("unarchive", a, module.Result{"changed": false})
				s.prints(`echo edited >"$(find to -name run)"`, "")
				s.Expect("unarchive", a, module.Result{"changed": true})
			})
		}
	}
}
