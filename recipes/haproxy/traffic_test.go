package haproxy

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/certtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// answers returns the sorted answers to n requests.
func answers(n int, url string, config *tls.Config) string {
	var all []string
	for range n {
		all = append(all, get(url, config))
	}
	slices.Sort(all)
	return strings.Join(all, ",")
}

// askOn sends a request over an open connection.
func askOn(c net.Conn) string {
	fmt.Fprint(c, "GET / HTTP/1.1\r\nHost: test\r\n\r\n")
	return answer(http.ReadResponse(bufio.NewReader(c), nil))
}

func expect(t *testing.T, what, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

func TestRoutesAndRules(t *testing.T) {
	t.Parallel()
	main, web, relay, inner := unused(t), unused(t), unused(t), unused(t)
	a, b, heavy, spare := origin(t, "a"), origin(t, "b"), origin(t, "heavy"), origin(t, "spare")
	heavy.Weight, spare.Backup = 2, true
	start(t, Proxy{
		Bind: main, Servers: []Server{a, heavy, spare},
		Files: map[string]string{"closed.acl": "/admin\n"},
		Frontends: []Frontend{
			{
				Name: "web", Bind: []string{web}, Mode: "http", Backend: "a", MaxConnections: 50, ClientTimeout: time.Minute,
				ACLs:       map[string]string{"closed": "path_beg -f /etc/haproxy/files/closed.acl", "login": "path /login"},
				StickTable: StickTable{Store: "http_req_cnt, conn_cnt"},
				Rules:      []string{"http-request deny if closed", "http-request track-sc0 src if login", "http-request deny deny_status 429 if { sc_http_req_cnt(0) gt 2 }"},
				Routes:     []Route{{Backend: "sticky", If: "{ path /cart }"}, {Backend: "free", If: "{ path /free }"}},
			},
			{Name: "relay", Bind: []string{relay}, Backend: "relayed"},
			{Name: "inner", Bind: []string{inner}, Mode: "http", AcceptProxy: true, ForwardFor: true, Backend: "a"},
		},
		Backends: []Backend{
			{Name: "a", Servers: []Server{a}, ServerTimeout: time.Minute},
			{Name: "sticky", Servers: []Server{b, a}, StickOn: "src"},
			{Name: "relayed", Servers: []Server{{Name: "inner", Address: inner}}, SendProxy: "v2"},
		},
		Extra: Extra{Global: "setenv WORD free", Sections: "backend free\n  http-request return content-type text/plain string \"$WORD\""},
	})
	for url, want := range map[string]string{
		main:           "a,heavy,heavy",
		web:            "a",
		web + "/admin": "403 Forbidden",
		web + "/login": "429 Too Many Requests,a,a",
		web + "/cart":  "b,b,b",
		web + "/free":  "free",
		relay:          "a 127.0.0.9",
	} {
		expect(t, url, answers(strings.Count(want, ",")+1, "http://"+url, nil), want)
	}
}

func TestCertificateRenewal(t *testing.T) {
	t.Parallel()
	ca, public, private := certtest.NewCA(t), unused(t), unused(t)
	p := Proxy{
		Servers:      []Server{},
		Files:        map[string]string{"ca.pem": ca.Certificate},
		Certificates: map[string]Certificate{"site": certificate(ca.Issue(t, "old", "127.0.0.2")), "shop": certificate(ca.Issue(t, "shop.test"))},
		Frontends: []Frontend{
			{Name: "public", Bind: []string{public}, Mode: "http", Certificates: []string{"site", "shop"}, Backend: "app"},
			{Name: "private", Bind: []string{private}, Certificates: []string{"site"}, ClientCA: "ca.pem", Backend: "app"},
		},
		Backends: []Backend{{Name: "app", CA: "ca.pem", Check: Check{Off: true}, Servers: []Server{origin(t, "app", ca.Issue(t, "app").TLS)}}},
	}
	l := start(t, p)
	shop, known := ca.Trust(), ca.Trust()
	shop.ServerName, known.Certificates = "shop.test", []tls.Certificate{ca.Issue(t, "client").TLS}
	expect(t, "SNI", get("https://"+public, shop), "app")
	expect(t, "client certificate", get("https://"+private, known), "app")
	if get("https://"+private, ca.Trust()) == "app" {
		t.Error("a client without a certificate was served")
	}

	dial := func() *tls.Conn {
		c, err := tls.Dial("tcp", public, ca.Trust())
		must(t, err)
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	held := dial()
	expect(t, "before the renewal", askOn(held), "app")
	ctx, stop := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stop()
	clients.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			expect(t, "during the renewal", get("https://"+public, ca.Trust()), "app")
		}
	})
	p.Certificates["site"] = certificate(ca.Issue(t, "new", "127.0.0.2"))
	l.reload(p)
	eventually(t, "new", func() string { return dial().ConnectionState().PeerCertificates[0].Subject.CommonName })
	expect(t, "after the renewal", askOn(held), "app")
}

func TestReadinessCheck(t *testing.T) {
	t.Parallel()
	ca, bind := certtest.NewCA(t), unused(t)
	trusted := ca.Issue(t, "api", "127.0.0.2").TLS
	start(t, Proxy{
		Bind: bind, Files: map[string]string{"ca.pem": ca.Certificate},
		Servers:      []Server{origin(t, "ready", trusted), origin(t, "unready", trusted), origin(t, "untrusted", certtest.NewCA(t).Issue(t, "api").TLS)},
		Check:        Check{Path: "/readyz", Host: "api", TLS: true, CA: "ca.pem", Interval: 500 * time.Millisecond, Disconnect: true},
		CheckTimeout: time.Minute,
	})
	eventually(t, "ready,ready,ready", func() string { return answers(3, "https://"+bind, ca.Trust()) })
}

func TestDeadServerCostsNoRequest(t *testing.T) {
	t.Parallel()
	bind := unused(t)
	start(t, Proxy{Bind: bind, Check: Check{Off: true}, Servers: []Server{{Name: "dead", Address: unused(t)}, origin(t, "a")}})
	expect(t, "answers", answers(4, "http://"+bind, nil), "a,a,a,a")
}

func TestQuietConnection(t *testing.T) {
	t.Parallel()
	p := Proxy{Bind: unused(t), Servers: []Server{origin(t, "a")}, ClientTimeout: time.Second, ServerTimeout: time.Second, HardStopAfter: time.Millisecond}
	l := start(t, p)
	c, err := net.Dial("tcp", p.Bind)
	must(t, err)
	defer c.Close()
	time.Sleep(2 * p.ClientTimeout)
	expect(t, "after the timeouts", askOn(c), "a")
	l.reload(p)
	must(t, c.SetDeadline(time.Now().Add(time.Minute)))
	if _, err := io.ReadAll(c); os.IsTimeout(err) {
		t.Error("the old process outlives hard_stop_after")
	}
}

// The test has a network of its own, in which the default name server does not answer.
func TestAbsentDefaultNameserver(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "haproxy", "ip")
	l := live{t, t.TempDir()}
	l.install(Proxy{
		Resolver: Resolver{Retries: 1, Retry: 100 * time.Millisecond, HoldFailed: time.Millisecond},
		Bind:     "127.0.0.1:6443",
		Extra:    Extra{Sections: "frontend api\n bind 127.0.0.11:6443,127.0.0.12:6443,127.0.0.13:6443\n http-request return content-type text/plain lf-string %[dst]\\n"},
	})
	cmd := exec.Command("timeout", "-s", "KILL", "60", "unshare", "--net", "--mount", "--pid", "--kill-child", "sh", "-ec", `ip link set lo up
ip address add 192.168.4.1 dev lo
for n in 1 2 3; do echo 127.0.0.1$n kube-mast0$n; done >hosts
mount --bind hosts /etc/hosts
haproxy -q -f haproxy.cfg
until [ "$(echo show stat | socat - UNIX:admin.sock | grep -c 'MAINT (resolution)')" = 3 ]; do sleep 0.3; done
for n in 1 2 3; do curl -sS --noproxy '*' http://127.0.0.1:6443; done | sort`)
	cmd.Dir = l.dir
	out, err := cmd.CombinedOutput()
	expect(t, "answers", string(out), "127.0.0.11\n127.0.0.12\n127.0.0.13\n")
	must(t, err)
}
