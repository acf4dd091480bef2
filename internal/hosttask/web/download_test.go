package web

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestDownload(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch _, password, _ := r.BasicAuth(); {
		case r.URL.Path == "/moved":
			http.Redirect(w, r, "/file", http.StatusFound)
		case r.URL.Path == "/private" && password != "s3cr3t@":
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		case r.URL.Path == "/private" || r.URL.Path == "/file":
			_, _ = w.Write([]byte("hello"))
		default:
			http.NotFound(w, r)
		}
	}))
	defer s.Close()
	for _, client := range []string{"curl", "wget", string(aptHelper)} {
		t.Run(filepath.Base(client), func(t *testing.T) {
			h := taskstest.NewHost(t, "busybox", nil)
			dir := t.TempDir()
			for _, tool := range strings.Fields("awk cat dirname grep mktemp mv rm sed tail tr") {
				if err := os.Symlink(find(t, tool), filepath.Join(dir, tool)); err != nil {
					t.Fatal(err)
				}
			}
			spy := filepath.Join(dir, filepath.Base(client))
			if err := os.WriteFile(spy, []byte("#!/bin/sh\necho \"$*\" >>\"$ROOT/arguments\"\nexec "+find(t, client)+` "$@"`), 0o755); err != nil {
				t.Fatal(err)
			}
			h.Shell.Argv = []string{"dash"}
			run := func(script sh.Script) string {
				r := h.Run("PATH=" + sh.Word(dir) + "\n" + sh.Script(strings.ReplaceAll(string(script), string(aptHelper), spy)))
				if (r.Status != 0) != (r.Stderr != "") {
					t.Errorf("%+v", r)
				}
				return r.Stdout + r.Stderr
			}
			private := strings.Replace(s.URL, "//", "//ann:s3cr3t%40@", 1) + "/private"
			for d, want := range map[Download]string{
				{URL: s.URL + "/moved"}:              "hello",
				{URL: s.URL + "/f", Suffix: "'ile'"}: "hello",
				{URL: private}:                       "hello",
				{URL: s.URL + "/private"}:            "HTTP Error 401: Unauthorized\n",
				{URL: s.URL + "/nosuch"}:             "HTTP Error 404: Not Found\n",
			} {
				if got := run(d.Possible() + " && " + d.Print()); got != want {
					t.Errorf("%s: got %q, want %q", d.URL, got, want)
				}
			}
			if got := run(Download{URL: private}.To(`"$ROOT/a b"`) + " && " + Download{URL: "file://" + h.Root + "/a b"}.Print()); got != "hello" {
				t.Errorf("the file has %q", got)
			}
			if arguments, err := os.ReadFile(h.Root + "/arguments"); err != nil || strings.Contains(string(arguments), "s3cr3t") {
				t.Errorf("the arguments were %s, %v", arguments, err)
			}
		})
	}
}

func find(t *testing.T, program string) string {
	t.Helper()
	testenv.NeedPrograms(t, program)
	path, err := exec.LookPath(program)
	if err != nil {
		t.Fatal(err)
	}
	return path
}
