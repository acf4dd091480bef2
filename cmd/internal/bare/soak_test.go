//go:build lab && soak

package main

import (
	"fmt"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/mactest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// images is shared with the clean systems, so that they need not build the lab's image.
const images = "/var/cache/hrun"

func TestSoakDeb(t *testing.T) {
	const platform = "linux-" + runtime.GOARCH
	clone := cloneOfLastCommit(t)
	here(t, clone, "mkdir bin; ssh-keygen -q -t ed25519 -N '' -f bin/key; go run ./cmd/internal/release -platforms "+platform+" v1.0.0 bin/key")
	s := clean(t, &system{withoutGo: true, shared: []string{images}})
	here(t, clone, "cp bin/v1.0.0/hrun-v1.0.0-"+platform+".deb "+s.root+"/tmp/hrun.deb")
	s.must(t, "apt-get install -y --no-install-recommends /tmp/hrun.deb && hrun version", "hrun v1.0.0 ")
	s.mainJob(t)

	t.Run("from a Mac", func(t *testing.T) {
		if err := os.WriteFile(s.root+"/tmp/mac", []byte(mactest.Script), 0o755); err != nil {
			t.Fatal(err)
		}
		s.must(t, "cp /usr/bin/hrun /tmp") // the imitation replaces /usr/bin
		const mac = "cd lab && /tmp/mac /tmp/hrun "
		s.must(t, "cd lab && hrun exec hapx-node01 -i hosts.yaml -- 'echo \\# edited >>/etc/haproxy/haproxy.cfg'")
		s.must(t, mac+"apply recipes/busybox recipes/hapx -i hosts.yaml", "/etc/haproxy/haproxy.cfg")
		s.must(t, mac+"apply recipes/hapx/verify -i hosts.yaml")
	})
}

func TestSoakGoInstall(t *testing.T) {
	clone := cloneOfLastCommit(t)
	here(t, clone, "git tag v1.0.0")
	server := httptest.NewServer(&cgi.Handler{
		Path: here(t, clone, "git --exec-path") + "/git-http-backend",
		Env:  []string{"GIT_PROJECT_ROOT=" + filepath.Dir(clone), "GIT_HTTP_EXPORT_ALL=1"},
	})
	defer server.Close()
	// The caches save time. The tag is made up, so it must not get into this machine's module cache.
	compiled, downloads := here(t, clone, "go env GOCACHE"), here(t, clone, "go mod download; go env GOMODCACHE")+"/cache/download"
	s := clean(t, &system{shared: []string{images, compiled, downloads}})
	s.must(t, fmt.Sprintf(`rm -rf hrun && git config --global url.%s/hrun.insteadOf https://github.com/hrun-dev/hrun &&
GOPRIVATE=github.com/hrun-dev GOPROXY=file://%s,$GOPROXY GOCACHE=%s GOFLAGS=-trimpath GOBIN=/usr/local/bin go install github.com/hrun-dev/hrun/cmd/hrun@v1.0.0 &&
hrun version`, server.URL, downloads, compiled), "hrun v1.0.0 ")
	s.mainJob(t)
}

// mainJob starts the lab from an empty directory, after doing only what hrun asks for.
func (s *system) mainJob(t *testing.T) {
	t.Helper()
	slot, err := labtest.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(slot.Release)
	// The system shares this machine's ports and control groups with other labs.
	s.must(t, "hrun init --example hapx lab && sed -i 's/22022/"+slot.Port+"/; s/lab: hapx/lab: "+slot.Name+"/' lab/hosts.yaml")
	const up = "cd lab && hrun apply recipes/vm recipes/busybox recipes/hapx -i hosts.yaml"
	refusal, err := s.try(up)
	advice := regexp.MustCompile(`run as root: (apt-get [^;\n]+)`).FindStringSubmatch(refusal)
	if err == nil || advice == nil {
		t.Fatalf("hrun does not say what to install: %v\n%s", err, refusal)
	}
	t.Log(refusal)
	s.must(t, advice[1])
	t.Cleanup(func() { s.must(t, "cd lab && hrun apply recipes/vm/down -i hosts.yaml --yes") })
	t.Log(s.must(t, up))
	s.must(t, "cd lab && hrun exec busybox -i hosts.yaml -- curl -fsk --retry 30 --retry-delay 2 --retry-all-errors https://192.168.4.20:6443/healthz")
}

// clean starts Debian 12, as root.
func clean(t *testing.T, s *system) *system {
	t.Helper()
	s.suite, s.account = "bookworm", "root"
	t.Cleanup(func() {
		if err := s.remove(); err != nil {
			t.Error(err)
		}
	})
	if err := s.make(); err != nil {
		t.Fatal(err)
	}
	return s
}

// try returns the output of a command. Only its input is a terminal, so lines are not wrapped.
func (s *system) try(command string) (string, error) {
	var out strings.Builder
	err := s.run(string("bash -o pipefail -c "+sh.Word("{ "+command+"\n} 2>&1 | cat")), &out)
	return strings.ReplaceAll(out.String(), "\r", ""), err
}

func (s *system) must(t *testing.T, command string, want ...string) string {
	t.Helper()
	out, err := s.try(command)
	if err != nil || !strings.Contains(out, strings.Join(want, "")) {
		t.Fatalf("%s: %v, want %q\n%s", command, err, want, out)
	}
	return out
}

func cloneOfLastCommit(t *testing.T) string {
	t.Helper()
	clone := filepath.Join(t.TempDir(), "hrun")
	here(t, ".", `git clone -q --no-tags -c user.name=Ann -c user.email=ann@example.com "$(git rev-parse --show-toplevel)" `+clone)
	return clone
}

// here runs a script on this machine.
func here(t *testing.T, dir, script string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}
