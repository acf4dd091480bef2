//go:build lab

package e2e_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// deploy is the recipe of docs/go/deploy.md, with a generated release. TestDeployTrialFollowsTheManual
// keeps their tasks the same.
type deploy struct {
	Version string
	Broken  bool // the release fails its health check
}

func (r deploy) Build(p *recipes.Play) error { return p.On("node01", r) }

func (r deploy) On(h *recipes.Host) error {
	dir := "releases/" + r.Version
	files := fstest.MapFS{"migrate": {Data: []byte("#!/bin/sh\necho " + r.Version + " >>/srv/shop/migrated\n"), Mode: 0o755}}
	if !r.Broken {
		files["health"] = &fstest.MapFile{Data: []byte(r.Version), Mode: 0o644}
	}
	entries, err := file.Entries(files)
	if err != nil {
		return err
	}
	restart := h.Handler("restart shop", systemd.Restart("shop"))
	switchTo := func(h *recipes.Host, target string) {
		h.Task(file.Link{Path: "/srv/shop/current", Target: target}).Notify(restart)
		h.Flush()
		h.Task(wait.For(condition.HTTP{URL: "http://127.0.0.1:8089/health"}, r.patience(target)))
	}
	activate := func(h *recipes.Host) error {
		switchTo(h, dir)
		h.Task(file.Link{Path: "/srv/shop/good", Target: dir})
		return nil
	}
	revert := func(h *recipes.Host) error {
		switchTo(h, "good")
		return nil
	}

	h.Do(file.Directory{Path: "/srv/shop/releases", Parents: true})
	release := h.Task(file.Tree{Path: "/srv/shop/" + dir, Entries: entries})
	h.Task(command.Run{Name: "migrate", Script: "./migrate", Directory: "/srv/shop/" + dir}).IfChanged(release)
	h.Try(activate).Rollback(revert)
	return nil
}

// patience is how long a release gets to become healthy.
func (r deploy) patience(release string) time.Duration {
	if r.Broken && release != "good" {
		return 3 * time.Second
	}
	return time.Minute
}

// Wherever a deploy is killed, the next one leaves the new release healthy and migrated or,
// if that is broken, the old one.
func (l lab) killedDeploy(t *testing.T) {
	l.On(t, "node01", `printf '[Unit]\nStartLimitIntervalSec=0\n[Service]\nWorkingDirectory=/srv/shop/current\nExecStart=/usr/bin/python3 -m http.server -b 127.0.0.1 8089\n' >/etc/systemd/system/shop.service && systemctl daemon-reload`)
	defer l.On(t, "node01", "systemctl stop shop; rm -r /etc/systemd/system/shop.service /srv/shop")
	args := func(version string, broken bool) []string {
		return []string{"deploy", "--lock-wait", "30s", "-e", fmt.Sprintf(`{"deploy": {"version": %q, "broken": %t}}`, version, broken)}
	}
	good := "first"
	l.Apply(t, args(good, false)...)

	type kill struct {
		after  int // tasks with a result
		broken bool
	}
	var kills []kill
	for after := 1; after <= 8; after++ {
		kills = append(kills, kill{after, true}, kill{after, false})
	}
	random := soak.Random(t)
	random.Shuffle(len(kills), func(i, j int) { kills[i], kills[j] = kills[j], kills[i] })
	for i, k := range kills[:soak.Cases(1, len(kills))] {
		version, results := fmt.Sprint("v", i), 0
		run := l.Command(t.Context(), append([]string{"apply", "-o", "json"}, args(version, k.broken)...)...)
		run.Stdout = writerFunc(func(text []byte) {
			results += strings.Count(string(text), `"kind":"task"`)
			if results >= k.after {
				_ = run.Process.Kill() // it may have ended
			}
		})
		t.Logf("%+v: %v", k, run.Run())
		events, code := l.Events(t, args(version, k.broken)...)
		if (code != 0) != k.broken {
			t.Fatalf("%+v: the next run exits %d\n%s", k, code, labtest.Failures(events))
		}
		if !k.broken {
			good = version
		}
		got := l.On(t, "node01", `python3 -c 'import urllib.request as u; print(u.urlopen("http://127.0.0.1:8089/health").read().decode())'; tail -n 1 /srv/shop/migrated`)
		if want := good + " " + version; strings.Join(strings.Fields(got), " ") != want {
			t.Fatalf("%+v: the served and the last migrated release are %q, want %s", k, got, want)
		}
	}
}

type writerFunc func([]byte)

func (f writerFunc) Write(p []byte) (int, error) {
	f(p)
	return len(p), nil
}
