package network

import (
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func output(t *testing.T, h *scratchtest.Host, script sh.Script) string {
	t.Helper()
	r := h.Run(`cd "$ROOT" && ` + script)
	must(t, r.Err())
	return r.Stdout
}

// withOrigin returns a host with the repository "origin", whose tag v1 is behind its branch,
// and which has a submodule.
func withOrigin(t *testing.T) *scratchtest.Host {
	t.Parallel()
	h := scratchtest.New(t, "dash", Modules(), nil)
	output(t, h, `printf '[user]\nname = Test\nemail = test@example.org\n[protocol "file"]\nallow = always\n[init]\ndefaultBranch = main\n' >.gitconfig &&
git init -q inner && (cd inner && echo inner >file && git add . && git commit -qm inner) &&
git init -q origin && cd origin && git submodule -q add ../inner && echo 1 >file && git add . && git commit -qm one && git tag v1 &&
echo 2 >file && git commit -qam two`)
	return h
}

func TestGitKeepsCredentialsOutOfArguments(t *testing.T) {
	h := withOrigin(t)
	program, err := exec.LookPath("git")
	must(t, err)
	backend := &cgi.Handler{Path: program, Args: []string{"http-backend"}, Env: []string{"GIT_PROJECT_ROOT=" + h.Root, "GIT_HTTP_EXPORT_ALL=1"}}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "ann" || password != "s3cr3t;@" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		backend.ServeHTTP(w, r)
	}))
	defer s.Close()
	h.Shell.Env = append(h.Shell.Env, "GIT_TRACE="+h.Root+"/trace") // has the arguments of every program that git starts
	repo := strings.Replace(s.URL, "//", "//ann:s3cr3t;%40@", 1) + "/origin"
	h.Expect("git", args{"repo": repo, "dest": "work", "version": "v1"}, want{"changed": true})
	h.Expect("git", args{"repo": repo, "dest": "work", "version": "main"}, want{"changed": true, "remote_url_changed": false})
	h.Expect("git", args{"repo": repo, "dest": "work", "track_submodules": true}, want{"changed": false})
	if got := output(t, h, "cat work/file work/inner/file; git -C work config --get-all remote.origin.url"); got != "2\ninner\n"+repo+"\n" {
		t.Errorf("the clone has %q", got)
	}
	if trace := output(t, h, "cat trace"); !strings.Contains(trace, "git-remote-http") || strings.Contains(trace, "s3cr3t") {
		t.Errorf("git ran:\n%s", trace)
	}
}

func TestGitFinishesAnInterruptedClone(t *testing.T) {
	h := withOrigin(t)
	for dest, crash := range map[string]string{
		"before-fetch":      `*" clone "*) git "$@" && cd "$ROOT/before-fetch" && rm -r file inner .gitmodules .git/index .git/packed-refs .git/refs/* && echo 'ref: refs/heads/master' >.git/HEAD && : >.git/index.lock; exit 1`,
		"before-submodules": `*" submodule "*) exit 1`,
	} {
		output(t, h, sh.Feed([]byte("#!/bin/sh\ncase \" $* \" in "+crash+" ;; esac\nexec git \"$@\"\n"), "cat >crashing")+" && chmod +x crashing")
		h.Expect("git", args{"repo": h.Root + "/origin", "dest": dest, "version": "v1", "update": false, "executable": h.Root + "/crashing"}, want{"failed": true})
		h.Expect("git", args{"repo": h.Root + "/origin", "dest": dest, "version": "v1", "update": false}, want{"changed": true})
		h.Expect("git", args{"repo": h.Root + "/origin", "dest": dest, "version": "main", "update": false}, want{"changed": false})
		if got := output(t, h, sh.Cmd("cat", dest+"/file", dest+"/inner/file")); got != "1\ninner\n" {
			t.Errorf("%s has %q", dest, got)
		}
	}
}

func TestGitFollowsANewDefaultBranch(t *testing.T) {
	h := withOrigin(t)
	h.Expect("git", args{"repo": h.Root + "/inner", "dest": "work"}, want{"changed": true})
	output(t, h, "git -C origin branch -m trunk")
	h.Expect("git", args{"repo": h.Root + "/origin", "dest": "work", "recursive": false}, want{"changed": true})
	if got := output(t, h, "git -C work symbolic-ref refs/remotes/origin/HEAD"); got != "refs/remotes/origin/trunk\n" {
		t.Errorf("the remote's HEAD is %q", got)
	}
}

func TestGitClonesTheBranchesThatAnsibleDoes(t *testing.T) {
	h := withOrigin(t)
	output(t, h, "git -C origin branch next v1")
	for dest, tt := range map[string]struct {
		version  string
		depth    int
		branches string
	}{
		"tag":     {"v1", 0, "main\n"},
		"branch":  {"next", 0, "main\nnext\n"},
		"shallow": {"next", 1, "next\n"},
	} {
		h.Expect("git", args{"repo": h.Root + "/origin", "dest": dest, "version": tt.version, "depth": tt.depth, "recursive": false}, nil)
		got := output(t, h, sh.Cmd("cd", dest)+" && cat file && git for-each-ref --format='%(refname:short)' refs/heads")
		if got != "1\n"+tt.branches {
			t.Errorf("%s has %q", dest, got)
		}
	}
}
