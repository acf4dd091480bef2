//go:build lab

package hapx_test

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// The stats page shows the servers after a login, and again from the other node after a failover. With
// HRUN_SCREENSHOTS=DIR, screenshots are saved in DIR.
func TestLabStatsPageInABrowser(t *testing.T) {
	const page = "http://192.168.4.20:32700/"
	answers(t, cluster.Lab)
	active, passive := cluster.active(t)
	b := newBrowser(t, hypervisor.Namespace(cluster.Name, "busybox"))

	for _, password := range []string{"", "wrong"} {
		b.signIn("admin", password)
		if status, text := b.open(page); status != 401 || !strings.Contains(text, "401 Unauthorized") {
			t.Errorf("with the password %q the page is %d %q", password, status, text)
		}
	}
	b.signIn("admin", "admin")
	first := b.servers(page)
	b.picture(filepath.Join(pictures(t), "stats-page.png"))

	cluster.On(t, active, "crm node standby "+active+" && crm_resource --wait --timeout=60")
	defer cluster.On(t, active, "crm node online "+active+" && crm_resource --wait --timeout=60")
	answers(t, cluster.Lab)
	second := b.servers(page)
	b.picture(filepath.Join(pictures(t), "stats-page-moved.png"))

	if pids := strings.Fields(cluster.On(t, passive, "pgrep "+liveness.Processes)); first == second || !slices.Contains(pids, second) {
		t.Errorf("the pages are of the processes %s and %s; on %s haproxy is %q", first, second, passive, pids)
	}
}

// The browser gets an address that works outside the lab, until Ctrl-C.
func TestLabStatsCommand(t *testing.T) {
	answers(t, cluster.Lab)
	browser := filepath.Join(t.TempDir(), "browser")
	if err := os.WriteFile(browser, []byte("#!/bin/sh\nprintf %s \"$1\" >\"$0.url\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	mage := exec.CommandContext(t.Context(), "go", "tool", "mage", "cluster:stats")
	mage.Dir, mage.Env, mage.Stderr = cluster.dir, append(os.Environ(), "BROWSER="+browser), os.Stderr
	mage.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	mage.Cancel = func() error { return syscall.Kill(-mage.Process.Pid, syscall.SIGINT) }
	if err := mage.Start(); err != nil {
		t.Fatal(err)
	}
	var page []byte
	labtest.Await(t, 2*time.Minute, "the browser starts", func() (string, bool) {
		page, _ = os.ReadFile(browser + ".url")
		return "", len(page) > 0
	})
	status := func() string {
		client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: time.Minute}
		response, err := client.Get(strings.Replace(string(page), "//", "//admin:admin@", 1))
		if err != nil {
			return err.Error()
		}
		defer response.Body.Close()
		return response.Status
	}
	if got := status(); got != "200 OK" {
		t.Errorf("%s: %s", page, got)
	}
	if err := errors.Join(mage.Cancel(), mage.Wait()); err != nil {
		t.Errorf("Ctrl-C: %v", err)
	}
	labtest.Await(t, time.Minute, "the tunnel closes", func() (string, bool) {
		got := status()
		return got, strings.Contains(got, "connection refused")
	})
}

// servers loads the page until it shows all API servers up, which takes their
// checks some seconds, and returns the process that the page is of.
func (b *browser) servers(page string) (pid string) {
	b.t.Helper()
	want := []string{"kube-mast01 UP", "kube-mast02 UP", "kube-mast03 UP"}
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(time.Second) {
		status, text := b.open(page)
		heading := regexp.MustCompile(`Statistics Report for pid (\d+)`).FindStringSubmatch(text)
		if status != 200 || heading == nil {
			b.t.Fatalf("the page is %d %q", status, text)
		}
		got := b.rows()
		if slices.Equal(got, want) {
			return heading[1]
		}
		if time.Now().After(deadline) {
			b.t.Fatalf("the servers are %q, want %q", got, want)
		}
	}
}

// pictures is where the pictures go.
func pictures(t *testing.T) string {
	if dir := os.Getenv("HRUN_SCREENSHOTS"); dir != "" {
		return dir
	}
	return t.TempDir()
}
