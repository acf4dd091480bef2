package playbook_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// server has the same text at every path but /sums, and counts what it gets.
type server struct {
	*httptest.Server
	connections atomic.Int32

	mu       sync.Mutex
	requests []string
}

func (l *lab) serve(text string, modified time.Time) *server {
	s := &server{}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		s.requests = append(s.requests, r.Method+" "+r.URL.Path)
		s.mu.Unlock()
		if r.URL.Path == "/sums" {
			_, _ = fmt.Fprintf(w, "%x  file\n", sha256.Sum256([]byte(text)))
			return
		}
		http.ServeContent(w, r, "", modified, strings.NewReader(text))
	}))
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			s.connections.Add(1)
		}
	}
	s.Start()
	l.Cleanup(s.Close)
	return s
}

func (s *server) log() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.requests, ", ")
}

// fill puts the server's address into the text of tasks.
func (s *server) fill(tasks string) string {
	return strings.NewReplacer("URL", s.URL, "PORT", fmt.Sprint(s.Listener.Addr().(*net.TCPAddr).Port)).Replace(tasks)
}

func TestSkippedTaskSendsNothing(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "curl")
	for name, task := range map[string]string{
		"get_url":           `get_url: {url: URL/file, dest: "{{ dir }}"}`,
		"wait_for":          `wait_for: {port: PORT}`,
		"git":               `git: {repo: URL/repo, dest: "{{ dir }}/clone"}`,
		"authorized_key":    `authorized_key: {user: root, path: "{{ dir }}/keys", key: URL/keys}`,
		"apt_key":           `apt_key: {url: URL/key, keyring: "{{ dir }}/ring.gpg"}`,
		"apt":               `apt: {deb: URL/tool.deb}`,
		"deb822_repository": `deb822_repository: {name: r, uris: URL, suites: s, signed_by: URL/key}`,
		"dnf":               `dnf: {name: URL/tool.rpm}`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			s := l.serve("text", time.Time{})
			book := l.play(primed + s.fill(`
- {stat: {path: "{{ dir }}"}, register: s}
- {`+task+`, when: not s.stat.exists}
- {stat: {path: "{{ s.stat.path }}/log"}}`))
			l.check(book)
			l.apply(book)
			if n := s.connections.Load(); n != 0 {
				t.Errorf("%d connections: %s", n, s.log())
			}
		})
	}
}

func TestSkippedTaskLogsInToNoOtherMachine(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]string{"db.invalid": "", "127.0.0.1": "asked"} {
		t.Run(host, func(t *testing.T) {
			l := newLab(t, "a")
			l.fake("psql", "echo asked >"+l.dir+"/a/log")
			l.apply(l.play(primed + `
- {stat: {path: "{{ dir }}"}, register: s}
- {postgresql_db: {name: app, login_host: ` + host + `}, when: not s.stat.exists, ` + withFakes + `}`))
			l.expect(l.read("a/log"), want)
		})
	}
}

func TestOneDownloadIsOneRequest(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "curl")
	past, future := time.Unix(1e9, 0), time.Unix(4e9, 0)
	for name, c := range map[string]struct {
		has, args        string
		modified         time.Time
		result, requests string
	}{
		"new":               {"", `dest: "{{ dir }}/file"`, past, "changed", "GET /file"},
		"into a directory":  {"", `dest: "{{ dir }}"`, past, "changed", "GET /file"},
		"forced":            {"old", `dest: "{{ dir }}/file", force: true`, past, "changed", "GET /file"},
		"forced, the same":  {"text", `dest: "{{ dir }}/file", force: true`, past, "ok", "GET /file"},
		"modified":          {"old", `dest: "{{ dir }}/file"`, future, "changed", "GET /file"},
		"not modified":      {"text", `dest: "{{ dir }}/file"`, past, "ok", "GET /file"},
		"only another mode": {"text", `dest: "{{ dir }}/file", mode: "0600"`, past, "changed", "GET /file"},
		"another checksum":  {"old", `dest: "{{ dir }}/file", checksum: "sha256:URL/sums"`, past, "changed", "GET /sums, GET /file"},
		"a listed checksum": {"text", `dest: "{{ dir }}/file", checksum: "sha256:URL/sums"`, past, "ok", "GET /sums"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			s := l.serve("text", c.modified)
			if c.has != "" {
				l.write("a/file", c.has)
			}
			book := l.play(s.fill(`
handlers: [{name: h, command: "true"}]` + primed + `
- {get_url: {url: URL/file, ` + c.args + `}, notify: h, register: r}
- assert: {that: "r.size == 4 and r.dest == dir ~ '/file'"}`))
			l.apply(book)
			results := strings.Join(slices.Compact(strings.Fields(l.results())[2:]), " ") // one for each step
			l.expect(results, "get_url="+c.result+" assert=ok"+map[string]string{"changed": " h=changed"}[c.result])
			l.expect(s.log(), c.requests)
			l.expect(l.read("a/file"), "text")
			if c.modified == past {
				l.check(book)
				l.expect(l.results(), "file=ok file=ok get_url=ok assert=ok")
			}
		})
	}
}

func TestKeysAreFetchedOnce(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "curl")
	for name, c := range map[string]struct{ key, task string }{
		"authorized_key": {
			"ssh-ed25519 AAAA test\n", `authorized_key: {user: "{{ lookup('pipe', 'id -un') }}", path: "{{ dir }}/k/keys", key: URL/key}`,
		},
		"apt_key": {"\x98\x01\x04", `apt_key: {url: URL/key, keyring: "{{ dir }}/ring.gpg"}`},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			s := l.serve(c.key, time.Time{})
			book := l.play(s.fill("\ntasks:\n- " + c.task))
			l.apply(book)
			l.expect(l.results()+", "+s.log(), name+"=changed, GET /key")
			l.apply(book)
			l.expect(l.results()+", "+s.log(), name+"=ok, GET /key, GET /key")
		})
	}
}

// withFakes is the keyword with which a task runs the programs of [lab.fake].
const withFakes = `environment: {PATH: "{{ playbook_dir }}/bin:/usr/bin:/bin", TMPDIR: "{{ dir }}"}`

func (l *lab) fake(name, script string) {
	l.Helper()
	if err := os.Chmod(l.write("bin/"+name, "#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
		l.Fatal(err)
	}
}

func TestPackageIsDownloadedOnce(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	l := newLab(t, "a")
	s := l.serve("archive", time.Time{})
	l.fake("dpkg-deb", `printf 'toy:all|1'`)
	l.fake("dpkg-query", `[ -s `+l.dir+`/a/log ] && printf 'installed|1'`)
	l.fake("apt-get", "")
	l.fake("dpkg", `for last; do :; done; case $last in *.deb) cat "$last" >`+l.dir+`/a/log ;; esac`)
	book := l.play(s.fill("\ntasks:\n- {apt: {deb: URL/toy.deb}, " + withFakes + "}"))
	if changed := l.apply(book).Hosts["a"].Changed; changed != 1 {
		t.Errorf("%d changes", changed)
	}
	l.expect(l.read("a/log")+", "+s.log(), "archive, GET /toy.deb")
	again := l.apply(book).Hosts["a"]
	l.expect(fmt.Sprintf("%d ok, %d changed, %s", again.OK, again.Changed, s.log()), "1 ok, 0 changed, GET /toy.deb, GET /toy.deb")
	if left, _ := filepath.Glob(l.dir + "/a/hrun.*"); left != nil {
		t.Errorf("%s remains", left)
	}
}

func TestWhatNeedsNoRequestIsProbedAhead(t *testing.T) {
	l := newLab(t, "a")
	l.write("a/file", "text")
	create := exec.Command("sh", "-c",
		"git init -q && git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m first && git rev-parse HEAD")
	create.Dir = filepath.Dir(l.write("origin/untracked", ""))
	commit, err := create.Output()
	if err != nil {
		t.Fatal(err)
	}
	book := l.play(primed + fmt.Sprintf(`
- get_url: {url: "file:///none", dest: "{{ dir }}/file", checksum: "sha256:%x"}
- git: {repo: "{{ playbook_dir }}/origin", dest: "{{ dir }}/pinned", version: %s}
- git: {repo: "{{ playbook_dir }}/origin", dest: "{{ dir }}/kept", update: false}`, sha256.Sum256([]byte("text")), commit[:40]))
	l.apply(book)
	if applied, checked := l.apply(book).Hosts["a"], l.check(book).Hosts["a"]; applied.Trips != 2 || checked.Trips != 2 || checked.OK != 5 {
		t.Errorf("apply: %+v, check: %+v", applied.Counts, checked.Counts)
	}
}

func TestRelativeDirectoryOfRepositories(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- file: {path: d, state: directory}
- ini_file: {path: d/a.ini, section: s, option: o, value: v}
- yum_repository: {name: r, description: r, baseurl: "file:///x", reposdir: d}`))
	l.expect(l.read("d/r.repo"), "[r] baseurl = file:///x name = r")
}

// The stat in PATH shows whether the task was probed.
func TestTaskWithAnInvalidArgumentIsNotProbed(t *testing.T) {
	l := newLab(t, "a")
	l.fake("stat", "echo probed >"+l.dir+"/a/log")
	l.fails("nosuch", l.play(primed+`
- {stat: {path: /}, register: s}
- stat: {follow: "{{ s.stat.isdir }}", get_mime: "{{ nosuch }}", path: /}
  `+withFakes))
	l.expect(l.read("a/log"), "")
}

type countedRefusals struct{ dials *atomic.Int32 }

func (c countedRefusals) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	c.dials.Add(1)
	return refusing{}.Dial(ctx, h)
}

func TestCheckWaitsForALoginThatAPlannedChangeOpens(t *testing.T) {
	t.Parallel()
	for name, first := range map[string]string{"wait_for_connection": "wait_for_connection: {timeout: 2}", "ping": "ping: {}"} {
		t.Run(name, func(t *testing.T) {
			l, dials := newLab(t, "a"), new(atomic.Int32)
			l.options.Dialers = transport.ByKind{inventory.SSH: countedRefusals{dials}}
			book := l.play(`
tasks:
- copy: {content: Port 2320, dest: "{{ dir }}/sshd_config"}
- set_fact: {ansible_connection: ssh}
- ` + first + `
- file: {path: "{{ dir }}/log"}`)
			book.Files = append(book.Files, l.write("next.yml", "[{hosts: a, tasks: [{ping: {}}]}]"))
			l.check(book)
			l.expect(l.results(), "copy=planned set_fact=ok "+name+"=waiting file=waiting Gathering Facts=waiting ping=waiting")
			if dials.Load() != 1 {
				t.Errorf("%d dials", dials.Load())
			}
		})
	}
}

func TestCheckFailsForALoginThatNothingOpens(t *testing.T) {
	l := newLab(t, "a").withoutSSH()
	if _, err := l.client().Check(l.Context(), l.play(primed+"\n- {ping: {}, vars: {ansible_connection: ssh}}")); err == nil {
		t.Errorf("the check has passed: %s", l.results())
	}
}
