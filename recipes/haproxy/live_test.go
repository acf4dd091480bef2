package haproxy

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/certtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// live is a real haproxy on loopback, with the role's files in a directory.
type live struct {
	t   *testing.T
	dir string
}

func start(t *testing.T, p Proxy) live {
	t.Helper()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "haproxy", "ocf-tester")
	l := live{t, t.TempDir()}
	p.NoResolvers = p.Nameservers == nil
	l.install(p)
	t.Cleanup(func() { l.agent("stop") })
	l.agent("start")
	return l
}

func (l live) reload(p Proxy) {
	l.t.Helper()
	p.NoResolvers = p.Nameservers == nil
	l.install(p)
	l.agent("reload")
}

// moved returns text with the paths of a node replaced.
func (l live) moved(text string) string {
	return strings.NewReplacer("/etc/haproxy", l.dir, runDir, l.dir, "chroot /var/lib/haproxy", "").Replace(text)
}

func (l live) install(p Proxy) {
	l.t.Helper()
	p.NoStats, p.Logs = !p.Stats.Metrics, []string{}
	h, err := build(p)
	must(l.t, err)
	for _, work := range h.Work {
		var path, body string
		switch task := work.Task.(type) {
		case configuration:
			path, body = task.Path, task.Body.Reveal()
		case file.Secret:
			path, body = task.Path, task.Body.Reveal()
		case file.Content:
			path, body = task.Path, task.Body
		}
		if strings.HasPrefix(path, "/etc/haproxy/") {
			must(l.t, os.MkdirAll(filepath.Dir(l.moved(path)), 0o700))
			must(l.t, os.WriteFile(l.moved(path), []byte(l.moved(body)), 0o600))
		}
	}
}

func (l live) agent(action string) {
	l.t.Helper()
	saver, err := filepath.Abs("proxy-state")
	must(l.t, err)
	cmd := exec.Command("sh", "../../files/ocf/haproxy", action)
	cmd.Env = append(os.Environ(), "OCF_RESOURCE_INSTANCE=test", "OCF_RESKEY_drain=0", "OCF_RESKEY_rundir=", "OCF_RESKEY_saver="+saver,
		"OCF_RESKEY_config="+l.moved(configPath), "OCF_RESKEY_pidfile="+l.dir+"/pid")
	if out, err := cmd.CombinedOutput(); err != nil {
		l.t.Fatalf("%s: %v\n%s", action, err, out)
	}
}

// unused returns an address that refuses connections.
func unused(t *testing.T) string { return fmt.Sprint("127.0.0.2:", porttest.Reserve(t)) }

// origin starts a server that answers with its name and the header X-Forwarded-For.
// It fails /readyz if it is named "unready", and uses TLS if it has a certificate.
func origin(t *testing.T, name string, certificates ...tls.Certificate) Server {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if name == "unready" && r.URL.Path == "/readyz" {
			w.WriteHeader(http.StatusInternalServerError)
		}
		fmt.Fprint(w, strings.TrimSpace(name+" "+r.Header.Get("X-Forwarded-For")))
	}))
	if len(certificates) > 0 {
		s.Config.ErrorLog = log.New(io.Discard, "", 0) // health checks abort handshakes
		s.TLS = &tls.Config{Certificates: certificates}
		s.StartTLS()
	} else {
		s.Start()
	}
	t.Cleanup(s.Close)
	return Server{Name: name, Address: s.Listener.Addr().String()}
}

// get returns the body of a successful response, or else the status or the error.
// It opens a new connection, from 127.0.0.9.
func get(url string, config *tls.Config) string {
	from := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 9)}}
	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{DialContext: from.DialContext, TLSClientConfig: config, DisableKeepAlives: true}}
	return answer(client.Get(url))
}

func answer(r *http.Response, err error) string {
	if err != nil {
		return err.Error()
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if err != nil || r.StatusCode != http.StatusOK {
		return r.Status
	}
	return string(body)
}

func eventually(t *testing.T, want string, got func() string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); got() != want; time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("got %q, want %q", got(), want)
		}
	}
}

func certificate(p certtest.Pair) Certificate {
	return Certificate{Chain: sh.NewSecret(p.Certificate), Key: sh.NewSecret(p.Key)}
}
