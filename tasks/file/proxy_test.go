package file_test

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// curl and GNU wget fetch the same things the same way.
func TestDownloadWithCookiesAndProxies(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "curl", "wget")
	site := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := r.Cookie("seen"); r.URL.Path != "/file" {
			w.Header().Set("Set-Cookie", "seen=1")
			http.Redirect(w, r, "/file", http.StatusFound)
		} else if err == nil {
			_, _ = w.Write([]byte("x"))
		}
	})
	var proxied atomic.Int32
	direct, secure := httptest.NewServer(site), httptest.NewTLSServer(site)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		proxied.Add(1)
		site(w, r)
	}))
	for _, s := range []*httptest.Server{direct, secure, proxy} {
		t.Cleanup(s.Close)
	}
	for name, h := range map[string]*taskstest.Host{"curl": taskstest.NewHost(t, "dash", nil), "wget": without(t, taskstest.NewHost(t, "dash", nil), "curl")} {
		write("certs/ca-certificates.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})), 0o644)(t, h.Root)
		h.Mount(`/bin/mount --bind "$ROOT/certs" /etc/ssl/certs`)
		h.Shell.Env = append(h.Shell.Env, "https_proxy="+proxy.URL, "no_proxy=example.org, 127.0.0.1")
		for _, d := range []file.Download{{URL: direct.URL}, {URL: secure.URL}, {URL: direct.URL, Proxy: proxy.URL}} {
			d.Path, d.SHA256 = h.Root+"/f", sumOf("x")
			_, r := h.Apply(d)
			if used := proxied.Swap(0) > 0; r.Err() != nil || used != (d.Proxy != "") {
				t.Fatalf("%s from %s: used the proxy: %v, %v", name, d.URL, used, r.Err())
			}
			must(t, os.Remove(d.Path))
		}
	}
	d := file.Download{Path: "/f", URL: direct.URL, SHA256: sumOf("x"), Proxy: "http://me:hunter2@localhost"}
	if err := d.Validate(); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("a proxy with a password: %v", err)
	}
}
