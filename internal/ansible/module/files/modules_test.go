package files

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type args = scratchtest.Args

// scene is a scratch host whose scripts run in its root.
type scene struct {
	*scratchtest.Host
	t *testing.T
}

func newScene(t *testing.T, kind string, prepare sh.Script) scene {
	s := scene{scratchtest.New(t, kind, Modules(), nil), t}
	s.prints(prepare, "")
	return s
}

func (s scene) prints(script sh.Script, want string) {
	s.t.Helper()
	if r := s.Run(`cd "$ROOT" && ` + script); r.Err() != nil || strings.Join(strings.Fields(r.Stdout), " ") != want {
		s.t.Errorf("%s: got %q, %v; want %q", script, r.Stdout, r.Err(), want)
	}
}

func (s scene) refuses(name string, a args, phrase string) {
	s.t.Helper()
	if result, err := s.Module(name, a); err == nil || !strings.Contains(result["msg"].(string), phrase) {
		s.t.Errorf("%s %v: got %v, want %q", name, a, result, phrase)
	}
}

// drop makes later scripts run as nobody, with the further group 12.
func (s scene) drop() {
	for _, dir := range []string{s.Root, filepath.Dir(s.Root), filepath.Dir(filepath.Dir(s.Root))} {
		if dir != os.TempDir() {
			s.prints(sh.Cmd("chmod", "a+rx", dir), "")
		}
	}
	s.Shell.Argv = append([]string{"/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--groups=12"}, s.Shell.Argv...)
}

func TestCheckingAnArchiveChangesNothing(t *testing.T) {
	s := newScene(t, "dash", `mkdir -p top/sub to && echo x >top/sub/x && tar cf a.tar top`)
	s.Check = true
	before, mark := s.Snapshot(), s.Root+"/mark"
	for _, options := range [][]string{
		{"--index-file=" + mark}, {"--index-file", mark}, {"--checkpoint=1", "--checkpoint-action=exec=touch " + mark},
		{"--volno-file", mark, "--strip-components", "1"}, {"-I", "tee " + mark + " | cat"},
	} {
		s.Expect("unarchive", args{"src": "a.tar", "dest": "to", "remote_src": true, "extra_opts": options}, module.Result{"changed": true})
	}
	s.Expect("unarchive", args{"src": "a.tar", "dest": "to", "remote_src": true, "include": "--index-file=" + mark}, module.Result{"failed": true})
	if after := s.Snapshot(); after != before {
		t.Errorf("got\n%s\nwant\n%s", after, before)
	}
}

func TestArchiveOptionsStillSelectMembers(t *testing.T) {
	s := newScene(t, "dash", `mkdir -p top/sub to && echo x >top/sub/x && echo y >top/y && tar cf a.tar top`)
	for want, options := range map[string][]string{
		"./x":             {"--no-same-owner", "top/sub", "--strip-components", "2", "--mode", "644"},
		"./new/y":         {"--transform=s/top/new/", "--exclude", "sub"},
		"./own/top/sub/x": {"--one-top-level=own", "--exclude=y"},
	} {
		a := args{"src": "a.tar", "dest": "to", "remote_src": true, "extra_opts": options}
		s.Expect("unarchive", a, module.Result{"changed": true})
		s.Expect("unarchive", a, module.Result{"changed": false})
		s.prints("cd to && find . -type f && rm -r ./*", want)
	}
}

func TestUnarchiveNamesAMissingProgram(t *testing.T) {
	testenv.NeedPrograms(t, "zip")
	s := scene{scratchtest.New(t, "dash", Modules(), map[string]string{"unzip": "echo unzip: not found >&2; exit 127"}), t}
	s.prints("echo x >x && zip -q a.zip x", "")
	s.refuses("unarchive", args{"src": "a.zip", "dest": s.Root, "remote_src": true}, "is missing; install it")
}

func TestRemoteDirectoryIsBackedUpAndValidated(t *testing.T) {
	s := newScene(t, "dash", `mkdir src to && echo new >src/f && echo old >to/f`)
	a := args{"src": "src/", "dest": "to", "remote_src": true, "backup": true, "validate": "grep -q other %s"}
	s.refuses("copy", a, "failed to validate")
	s.prints("cat to/f && rm -f to/f.*", "old")
	a["validate"] = "grep -q new %s"
	s.Expect("copy", a, module.Result{"changed": true})
	s.prints("cat to/f to/f.*~", "new old")
	a["checksum"] = "0"
	s.refuses("copy", a, "is a directory")
}

func TestLinkCopiedOntoItselfKeepsItsContent(t *testing.T) {
	s := newScene(t, "dash", `echo text >f && ln -s f link`)
	s.Expect("copy", args{"src": "link", "dest": "link", "remote_src": true}, module.Result{"changed": true})
	s.prints("[ ! -L link ] && cat link f", "text text")
}

func TestSynchronizeClearsTheWayFirst(t *testing.T) {
	s := newScene(t, "dash", `mkdir -p src outside to/file/d to/link && echo new >src/file && ln -s ../outside src/link && touch outside/x to/link/x to/file/d/x to/old`)
	a := args{"src": "src/", "dest": s.Root + "/to", "delete": true}
	s.Expect("synchronize", a, module.Result{"changed": true})
	s.Expect("synchronize", a, module.Result{"changed": false})
	s.prints("ls to outside && cat to/file && readlink to/link", "outside: x to: file link new ../outside")
}

func TestSynchronizeDeletesWhenItIsToldTo(t *testing.T) {
	for option, want := range map[string]string{"--delete-after": "old", "--delete": "", "--delete-before": ""} {
		s := scene{scratchtest.New(t, "dash", Modules(), map[string]string{"mv": "exit 1"}), t}
		s.prints("mkdir src to && touch src/new to/old", "")
		s.Expect("synchronize", args{"src": "src/", "dest": s.Root + "/to", "rsync_opts": option}, module.Result{"failed": true})
		s.prints("ls to", want)
	}
}

// Whatever the probe prints for one file is put into another.
func TestContentCannotPassForAnotherFile(t *testing.T) {
	for _, kind := range []string{"dash", "busybox"} {
		t.Run(kind, func(t *testing.T) {
			s := newScene(t, kind, `mkdir parts && echo forged >parts/a`)
			var printed string
			spy := spy{on: s.Host, printed: &printed}
			bound, err := assembleModule().Bind(jinja.DictOf("src", s.Root+"/parts"))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := remoteFragments(&module.Call{Host: spy, Args: bound}); err != nil {
				t.Fatal(err)
			}
			s.prints("echo true >parts/a && : >parts/c && "+sh.Feed([]byte(printed), "cat >parts/b"), "")
			s.Expect("assemble", args{"src": s.Root + "/parts", "dest": "all"}, nil)
			if got, err := os.ReadFile(s.Root + "/all"); !strings.HasPrefix(string(got), "true\n"+printed) {
				t.Errorf("%s: got %q, %v", kind, got, err)
			}
			s.Expect("find", args{"paths": "parts", "contains": "true"}, module.Result{"matched": 1})
		})
	}
}

// spy keeps what a probe has printed.
type spy struct {
	module.Host
	on      *scratchtest.Host
	printed *string
}

func (s spy) Do(all ...tasks.Task) (module.Outcome, error) {
	*s.printed = s.on.Probe(all[0])
	return module.Outcome{After: *s.printed}, nil
}

func TestAUserReplacesTheFileOfAnother(t *testing.T) {
	testenv.NeedRoot(t)
	for _, kind := range []string{"dash", "busybox"} {
		s := newScene(t, kind, `mkdir -m 777 d && cd d && touch a b c && chmod 4666 a && chown 1:12 b c && chmod 664 b c`)
		s.drop()
		s.Expect("copy", args{"dest": s.Root + "/d/a", "content": "new"}, module.Result{"changed": true})
		s.Expect("copy", args{"dest": s.Root + "/d/a", "content": "new"}, module.Result{"changed": false})
		s.Expect("lineinfile", args{"dest": s.Root + "/d/b", "line": "new"}, module.Result{"changed": true})
		s.Expect("copy", args{"dest": s.Root + "/d/c", "content": "new", "owner": "1"}, module.Result{"failed": true})
		s.prints(`stat -c '%u:%g %a %s' d/*`, "65534:65534 666 3 65534:12 664 4 1:12 664 0")
		if c, err := s.Plan(put{Dest: at(s.Root, "/d/c"), Body: bodyOf("new")}); !strings.Contains(c.Warning, "no longer belong") {
			t.Errorf("%s: the warning is %q, %v", kind, c.Warning, err)
		}
	}
}

func TestWhatCannotBeReadIsReported(t *testing.T) {
	testenv.NeedRoot(t)
	s := newScene(t, "dash", `mkdir -m 700 closed && mkdir d && echo x >closed/f && echo x >d/open && echo x >d/private && chmod 600 d/private && printf '\351' >d/latin`)
	s.drop()
	s.refuses("slurp", args{"src": "closed/f"}, "is not readable")
	s.refuses("slurp", args{"src": "d/open/below"}, "is not a directory")
	s.refuses("file", args{"path": "closed/f", "state": "absent"}, "Permission denied")
	result := s.Expect("find", args{"paths": "d", "contains": "x", "encoding": "ascii"}, module.Result{"matched": 1})
	if got := slices.Sorted(maps.Keys(result["skipped_paths"].(map[string]any))); !slices.Equal(got, []string{"d/latin", "d/private"}) {
		t.Errorf("skipped %v", got)
	}
}

func TestFetchRefusesWhatItWouldMisplace(t *testing.T) {
	s := newScene(t, "dash", `echo x >f && mkdir -p to/f`)
	s.refuses("fetch", args{"src": "f", "dest": s.Root + "/to/", "flat": true}, "which is a directory")
	s.refuses("fetch", args{"src": []string{"f", "g"}, "dest": s.Root, "fail_on_missing": false}, "use a loop")
	s.prints("ls to/f", "")
}

func TestUnarchiveFromAURLLeavesNothingBehind(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	s := scene{scratchtest.New(t, "dash", Modules(), map[string]string{"curl": `echo "$*" >>"$ROOT/arguments"; exec /usr/bin/curl "$@"`}), t}
	s.prints("mkdir tmp to && echo x >x && tar cf a.tar x", "")
	s.Shell.Env = append(s.Shell.Env, "TMPDIR="+s.Root+"/tmp")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "hunter2" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		http.ServeFile(w, r, s.Root+"/a.tar")
	}))
	defer server.Close()
	a := args{"src": strings.Replace(server.URL, "//", "//ann:hunter2@", 1) + "/a.tar", "dest": s.Root + "/to", "remote_src": true}
	s.Expect("unarchive", a, module.Result{"changed": true})
	s.Expect("unarchive", a, module.Result{"changed": false})
	a["src"] = server.URL + "/a.tar"
	s.refuses("unarchive", a, "Failure downloading")
	s.prints("ls -A tmp && [ -s arguments ] && ! grep hunter2 arguments && cat to/x", "x")
}
