package haproxy

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/certtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestOwnConfiguration(t *testing.T) {
	t.Parallel()
	bind := unused(t)
	p := Proxy{Config: "listen own\n  bind " + bind + "\n  server a " + origin(t, "a").Address}
	l := start(t, p)
	expect(t, "answer", get("http://"+bind, nil), "a")
	_, err := os.Stat(l.dir + "/admin.sock")
	must(t, err)
	once, err := p.Text()
	must(t, err)
	twice, err := Proxy{Config: once}.Text()
	must(t, err)
	expect(t, "a file that has the socket", twice, once)
}

func TestListeners(t *testing.T) {
	expect(t, "defaults", fmt.Sprint(Proxy{}.Listeners()), "[{kubernetes-apiserver-https *:6443 0.0.0.0 6443 false} {stats *:32700 0.0.0.0 32700 true}]")
	p := Proxy{Config: `frontend a from base
	bind :80-81,ipv6@:82 ssl # bind :1
	bind "[::1]:83",/run/a:1,abns@x:2,quic4@:443,${IP}:3
	stats uri /stats
	default_backend b
peers others
	bind :1024
	server one
backend b
	server one x:1
backend table
listen page
	bind localhost:84
	stats enable
`}
	expect(t, "listeners", fmt.Sprint(p.Listeners()), "[{a :80 0.0.0.0 80 false} {a :81 0.0.0.0 81 false} {a [::]:82 :: 82 false} {a [::1]:83 ::1 83 false} {page localhost:84 invalid IP 84 true}]")
	expect(t, "backends", fmt.Sprint(p.BackendNames()), "[b]")
}

func TestExtraReachesItsSection(t *testing.T) {
	p := Proxy{Extra: Extra{"in global", "in defaults", "in resolvers", "in frontend", "in backend", "in listen", "peers p\nin peers"}}
	var got []string
	for _, s := range p.sections() {
		got = append(got, s.Kind)
		expect(t, s.Kind, fmt.Sprint(s.Lines["in"]), "[["+s.Kind+"]]")
	}
	expect(t, "sections", fmt.Sprint(got), "[global defaults resolvers frontend backend listen peers]")
}

func TestTunnelTimeoutKeepsLongerTimeouts(t *testing.T) {
	text, err := Proxy{ServerTimeout: 4 * time.Hour}.Text()
	if !strings.Contains(text, "timeout tunnel 14400s") || !strings.Contains(text, "hard-stop-after 14400s") {
		t.Errorf("%v\n%s", err, text)
	}
	text, err = Proxy{TunnelTimeout: -1, HardStopAfter: -1}.Text()
	if err != nil || strings.Contains(text, "tunnel") || strings.Contains(text, "hard-stop") {
		t.Errorf("%v\n%s", err, text)
	}
}

func TestInvalidShapes(t *testing.T) {
	ca := certtest.NewCA(t)
	front := func(f Frontend) Proxy { f.Name = "f"; return Proxy{Frontends: []Frontend{f}} }
	back := func(b Backend) Proxy { b.Name = "b"; return Proxy{Backends: []Backend{b}} }
	for want, p := range map[string]Proxy{
		"frontend f: bind is required":            front(Frontend{}),
		"and f both listen on :6443":              front(Frontend{Bind: []string{":6443"}}),
		`there is no backend "x"`:                 front(Frontend{Backend: "x"}),
		"has no condition":                        front(Frontend{Routes: []Route{{Backend: "x"}}}),
		"http-request rules need mode: http":      front(Frontend{Rules: []string{"http-request deny"}}),
		"must be a single line":                   front(Frontend{ACLs: map[string]string{"a": "src 1\nglobal"}}),
		"neither one of the proxy's certificates": front(Frontend{Certificates: []string{"site"}}),
		"client_ca: a CA has no effect":           front(Frontend{ClientCA: "/ca.pem"}),
		"backend b: there are no servers":         back(Backend{}),
		"want v1 or v2":                           back(Backend{SendProxy: "true"}),
		"needs stick_table.type":                  back(Backend{StickOn: "req.cook(id)"}),
		"must start with a slash":                 {Check: Check{Path: "readyz"}},
		"holds a private key":                     {Files: map[string]string{"client.pem": ca.Key}},
		"cannot name a file":                      {Files: map[string]string{"../x": ""}},
		"write chain: {file: PATH}":               {Certificates: map[string]Certificate{"a": {Chain: sh.NewSecret("site.pem")}}},
		"private key does not match":              {Certificates: map[string]Certificate{"a": {sh.NewSecret(ca.Certificate), sh.NewSecret(ca.Issue(t, "a").Key)}}},
		"must call Proxy.Load":                    {File: "haproxy.cfg"},
		"replace the whole configuration":         {Config: "global", Extra: Extra{Global: "nbthread 1"}},
	} {
		if _, err := build(p); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestTakenPortIsRefused(t *testing.T) {
	testenv.NeedPrograms(t, "haproxy")
	taken := origin(t, "other").Address
	_, port, _ := strings.Cut(taken, ":")
	for bind, refused := range map[string]bool{taken: true, "*:" + port: true, "127.0.0.2:" + port: false} {
		h := taskstest.NewHost(t, "dash", nil)
		c, err := at(h.Root, Proxy{Config: "listen a\n bind " + bind})
		must(t, err)
		if _, r := h.Apply(c); refused != (r.Status != 0) || refused != strings.Contains(r.Stderr, taken+" is in use") {
			t.Errorf("%s: status %d: %s", bind, r.Status, r.Stderr)
		}
	}
}

func TestBrokenPartIsRefused(t *testing.T) {
	testenv.NeedPrograms(t, "haproxy")
	h := taskstest.NewHost(t, "dash", nil)
	config, part := filepath.Join(h.Root, "haproxy.cfg"), filepath.Join(h.Root, "office")
	must(t, os.WriteFile(config, []byte("listen a\n bind :1\n acl a src -f "+part+".v6 -f "+part+"\n"), 0o600))
	must(t, os.WriteFile(part+".v6", nil, 0o600))
	for _, body := range []string{"192.0.2.1\n", "192.0.2.2\n", "192.0.2.3/99\n"} {
		h.Apply(file.Content{Path: part, Body: body, Verify: verifyPart(config, part)})
	}
	got, err := os.ReadFile(part)
	must(t, err)
	expect(t, "the file", string(got), "192.0.2.2\n")
}

func TestFragmentsAndUserPasswords(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	c, err := at(h.Root, Proxy{Extra: Extra{Sections: "userlist u\n user a insecure-password hunter2\n user b password hunter2"}})
	must(t, err)
	must(t, os.Mkdir(c.fragments(), 0o755))
	must(t, os.WriteFile(c.fragments()+"/web.cfg", []byte("backend web\n"), 0o644))
	change, err := h.Plan(c)
	must(t, err)
	if !strings.Contains(change.Warning, "conf.d") || strings.Contains(change.Steps[0].Want, "hunter2") || c.content().Mode != 0o600 {
		t.Errorf("warning %q, mode %o, diff:\n%s", change.Warning, c.content().Mode, change.Steps[0].Want)
	}
}
