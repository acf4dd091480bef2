package manager

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/certtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// tried returns the error of a trial, or "".
func tried(t *testing.T, h *taskstest.Host, trials ...Trial) string {
	t.Helper()
	r := rehearsal{Trials: trials, Installed: true}
	before, got := h.Snapshot(), h.Probe(r)
	if again := h.Probe(r); again != got || h.Snapshot() != before {
		t.Errorf("the probe printed %q, then %q, and left\n%s", got, again, h.Snapshot())
	}
	if _, err := r.Plan(got); err != nil {
		return err.Error()
	}
	return ""
}

func TestProxyTrialUsesTheNewFiles(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/haproxy")
	pair := certtest.NewCA(t).Issue(t, "lb")
	for extra, want := range map[string]string{
		"bind *:8443 ssl crt /etc/haproxy/certificates/new.pem ca-file /etc/haproxy/files/ca": "",
		"bind *:8443 ssl crt-list /etc/haproxy/files/list":                                    "",
		"bind *:8443 ssl crt /etc/haproxy/certificates/lost.pem":                              "/etc/haproxy/certificates/lost.pem",
		"bind *:8443\n  errorfile 503 /etc/haproxy/files/ca":                                  "errorfile",
		"bind *:8443\n  timeout bogus 1s":                                                     "[/etc/haproxy/haproxy.cfg:",
	} {
		p := haproxy.Proxy{
			Servers:      []haproxy.Server{{Name: "api", Address: "127.0.0.1:1"}},
			Certificates: map[string]haproxy.Certificate{"new": {Chain: sh.NewSecret(pair.Certificate), Key: sh.NewSecret(pair.Key)}},
			Files:        map[string]string{"ca": pair.Certificate, "list": "/etc/haproxy/certificates/new.pem\n"},
		}
		p.Extra.Sections = "listen more\n  " + extra
		for _, shell := range taskstest.Kinds() {
			t.Run(shell, func(t *testing.T) {
				if got := tried(t, taskstest.NewHost(t, shell, nil), ProxyTrial(p)); !strings.Contains(got, want) || (got == "") != (want == "") {
					t.Errorf("%s, %s: got %q, want %q", extra, shell, got, want)
				}
			})
		}
	}
}

func TestStagedKeepsTheOtherFiles(t *testing.T) {
	for _, shell := range taskstest.Kinds() {
		t.Run(shell, func(t *testing.T) {
			h := taskstest.NewHost(t, shell, nil)
			dir := h.Root + "/etc"
			taskstest.Files(map[string]string{"/etc/main": "old", "/etc/sub/replaced": "old", "/etc/sub/kept": "kept "})(t, h.Root)
			files := map[string]string{"main": "cat " + dir + "/sub/kept " + dir + "/sub/replaced; exit 1\n", "sub/replaced": "new"}
			if got := tried(t, h, Trial{Subject: "it", Script: Staged(dir, "main", files, "sh")}); got != "it would fail: kept new" {
				t.Errorf("%s: %q", shell, got)
			}
		})
	}
}

func TestRehearsalReportsEveryTrial(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"nft": `! grep dprot`})
	trials := append(Successor{}.firewall([]nftables.Table{{Name: "a", Rules: "tcp dport 1"}, {Name: "b", Rules: "tcp dprot 1"}})[:2],
		Trial{Subject: "silence", Script: "exit 1"}, Trial{Needs: []string{"sh", "/no/daemon"}, Script: "exit 1"})
	const want = "the firewall would fail: tcp dprot 1; silence would fail: ; the packages have not installed /no/daemon"
	if got := tried(t, h, trials...); got != want {
		t.Errorf("got %q", got)
	}
}
