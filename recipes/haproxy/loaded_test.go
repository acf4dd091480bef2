package haproxy

import (
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/certtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// shell runs a script in the proxy's directory, with the functions of loaded.sh.
func (l live) shell(script string) string {
	l.t.Helper()
	cmd := exec.Command("sh", "-c", "proxy_config=$PWD/haproxy.cfg proxy_pidfile=pid proxy_records=records\n"+loadedFunctions+script)
	cmd.Dir, cmd.Stderr = l.dir, os.Stderr
	out, err := cmd.Output()
	must(l.t, err)
	return string(out)
}

// staleAfter runs a script, and expects that haproxy has then not loaded exactly these files.
func (l live) staleAfter(script, want string) {
	l.t.Helper()
	l.shell(script)
	change, err := current{}.Plan(l.shell(string(compareFiles)))
	must(l.t, err)
	var got []string
	for _, s := range change.Steps {
		got = append(got, strings.TrimPrefix(s.Field, l.dir+"/"))
	}
	if strings.Join(got, " ") != want {
		l.t.Errorf("after %q, haproxy has not loaded %q, want %q", script, got, want)
	}
}

func (l live) warnsOfMissingRecord(want bool) {
	l.t.Helper()
	change, err := current{}.Plan(l.shell(string(compareFiles)))
	if err != nil || (change.Warning != "") != want {
		l.t.Errorf("got %+v, %v; a warning is expected: %v", change, err, want)
	}
}

func TestLiveLoadedFiles(t *testing.T) {
	t.Parallel()
	l := start(t, Proxy{
		Bind: unused(t), Backend: "main", Servers: []Server{origin(t, "a")},
		Certificates: map[string]Certificate{"site": certificate(certtest.NewCA(t).Issue(t, "site"))},
		Frontends:    []Frontend{{Name: "web", Bind: []string{unused(t)}, Certificates: []string{certificateDir}, Backend: "main"}},
	})
	l.staleAfter("cp -p haproxy.cfg first", "")
	l.warnsOfMissingRecord(false) // as in a takeover
	l.staleAfter("proxy_save; touch haproxy.cfg certificates/*", "")
	l.staleAfter("echo >>haproxy.cfg; proxy_save", "haproxy.cfg")
	l.staleAfter("mv pid away", "haproxy.cfg")
	l.staleAfter("mv away pid; cp certificates/site.pem certificates/more.pem", "certificates/more.pem haproxy.cfg")
	l.agent("reload")
	l.staleAfter("proxy_save", "")
	l.warnsOfMissingRecord(false)
	l.staleAfter("mv first haproxy.cfg; rm certificates/more.pem", "certificates/more.pem haproxy.cfg")
	l.agent("reload")

	// This worker has no record, so the files' times decide, once they are clearly later than its start.
	l.staleAfter(":", "")
	l.warnsOfMissingRecord(true)
	eventually(t, "0\n", func() string {
		return l.shell("echo >>certificates/site.pem; proxy_worker; proxy_deduce | grep -c site.pem || :")
	})
	l.agent("stop")
	l.warnsOfMissingRecord(false)
	l.staleAfter(":", "")
}

func TestFileThatWillBeWrittenIsNotReportedTwice(t *testing.T) {
	for want, steps := range map[string]int{"present": 1, "loaded": 0, "other": 0} {
		change, err := current{Digests: map[string]string{"/f": want}}.Plan("path /f\nloaded  /f\nnow\npresent  /f\n")
		if err != nil || len(change.Steps) != steps {
			t.Errorf("the role wants the %s file: %v, %v", want, change.Steps, err)
		}
	}
}

func TestLiveMetricsAndErrorFiles(t *testing.T) {
	t.Parallel()
	stats := Stats{Bind: unused(t), Password: sh.NewSecret("pa$$#word"), Metrics: true}
	web := unused(t)
	start(t, Proxy{
		Servers: []Server{}, Stats: stats, Extra: Extra{Sections: "frontend empty\n  bind " + web},
		Files: map[string]string{"sorry": "HTTP/1.0 503 Back soon\r\n\r\n"}, ErrorFiles: map[string]string{"503": "sorry"},
	})
	if got := get("http://"+web, nil); got != "503 Back soon" {
		t.Errorf("a frontend without servers answers %q", got)
	}
	for _, c := range []struct{ path, password, want string }{
		{"/metrics", "", "401"}, {"/metrics?scope=global", "wrong", "401"}, {"/", "", "401"},
		{"/metrics", "pa$$#word", "haproxy_process_uptime_seconds"}, {"/", "pa$$#word", "Statistics Report"},
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+stats.Bind+c.path, nil)
		must(t, err)
		if c.password != "" {
			request.SetBasicAuth("admin", c.password)
		}
		got := answer(http.DefaultClient.Do(request))
		if !strings.Contains(got, c.want) || c.want == "401" && !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v: got %.80q", c, got)
		}
	}
}

func TestInvalidMetricsAndErrorFiles(t *testing.T) {
	for want, p := range map[string]Proxy{
		"needs the stats page":    {NoStats: true, Stats: Stats{Metrics: true}},
		"needs another path":      {Stats: Stats{Metrics: true, Path: "/metrics"}},
		"exclude error_files":     {Config: "global", ErrorFiles: map[string]string{"503": "/a"}},
		"not an HTTP status code": {ErrorFiles: map[string]string{"sorry": "/a"}},
		`"missing" is neither`:    {ErrorFiles: map[string]string{"503": "missing"}},
	} {
		if _, err := p.Text(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestPasswordWithADoubleQuoteIsMaskedWhole(t *testing.T) {
	text, err := Proxy{Stats: Stats{Password: sh.NewSecret(`a""hunter2`), Metrics: true}}.Text()
	must(t, err)
	masked := credential().ReplaceAllString(text, "$1")
	if strings.Count(text, "hunter2") != 2 || strings.Contains(masked, "hunter2") {
		t.Errorf("want two passwords, both masked:\n%s", masked)
	}
}
