//go:build lab && soak

package haproxy_test

import (
	"crypto/tls"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/certtest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

const handWritten = `defaults
  mode http
  timeout client 1m
  timeout server 1m
  timeout connect 1m
frontend origin
  bind 127.0.0.1:8080
  http-request return status 200
listen web
  bind :80
  bind :443 ssl crt /etc/haproxy/certificates/site.pem
  server origin 127.0.0.1:8080 check
`

// TestSoakProxyUnderSystemd runs the role in vrrp, with a package that lacks the
// files that RHEL's lacks.
func TestSoakProxyUnderSystemd(t *testing.T) {
	const vip = "192.168.1.100"
	lab, ca := labtest.Start(t, "testdata/lab.yaml"), certtest.NewCA(t)
	write := func(name, text string) {
		if err := os.WriteFile(lab.Beside(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	applyCertificate := func(name string) {
		pair := ca.Issue(t, name, vip)
		write("site.pem", pair.Certificate+pair.Key)
		lab.Apply(t, "vrrp")
		conn, err := lab.Dialer("lb2")(t.Context(), "tcp", vip+":443")
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		trust := ca.Trust()
		trust.ServerName = name
		if err := tls.Client(conn, trust).HandshakeContext(t.Context()); err != nil {
			t.Error(err)
		}
	}
	for _, node := range []string{"busybox", "lb2"} {
		lab.On(t, node, `printf 'path-exclude=%s\n' '/etc/haproxy/errors*' /usr/lib/tmpfiles.d/haproxy.conf >/etc/dpkg/dpkg.cfg.d/rhel`)
	}
	write("haproxy.cfg", handWritten)
	applyCertificate("first")
	lab.Apply(t, "vrrp/verify")

	clients := lab.Watch(t, "lb2", "http://"+vip+":80/", time.Minute)
	applyCertificate("second")
	if seen := clients.End(t); seen.Lost > 0 || seen.Asked == 0 {
		t.Errorf("the renewal lost %d of %d requests", seen.Lost, seen.Asked)
	} else {
		t.Logf("the renewal lost none of %d requests", seen.Asked)
	}

	for fault, want := range map[string]string{"bind :22": ":22 is in use", "bind /missing/socket": "/missing does not exist"} {
		write("haproxy.cfg", handWritten+fault)
		if events, code := lab.Events(t, "vrrp"); code != 2 || !strings.Contains(labtest.Failures(events), want) {
			t.Errorf("%s: exit %d, want %q in:\n%s", fault, code, want, labtest.Failures(events))
		}
	}

	lab.Edit(t, "file: haproxy.cfg", `servers: []
        frontends: [{name: web, bind: ["*:443"], mode: http, certificates: [site], rules: [http-request return status 200]}]`)
	applyCertificate("third")
	for host, counts := range lab.Summary(t, "vrrp", "--assert-idempotent") {
		if counts.Trips > 1 {
			t.Errorf("%s: %d round trips with nothing to do", host, counts.Trips)
		}
	}
	// As after a boot.
	lab.On(t, "lb2", "test ! -e /usr/lib/tmpfiles.d/haproxy.conf && rm -r /run/haproxy && systemd-tmpfiles --create --prefix /run/haproxy && systemctl restart haproxy")
}
