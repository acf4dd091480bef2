//go:build lab

// Package shipping_test ships services to hosts with a real systemd.
package shipping_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/examples/shop/deploy"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// shop is the example in a lab. An overlay lets the test edit the source of its program.
type shop struct {
	*labtest.Lab
	recipe, source string
}

func startShop(t *testing.T) shop {
	example, err := filepath.Abs("../../../examples/shop")
	must(t, err)
	source, err := os.ReadFile(example + "/cmd/shop/main.go")
	must(t, err)
	s := shop{Lab: labtest.Start(t, "testdata/lab.yaml"), recipe: example + "/deploy", source: string(source)}
	overlay := fmt.Sprintf(`{"Replace": {%q: %q}}`, example+"/cmd/shop/main.go", s.Beside("main.txt"))
	must(t, os.WriteFile(s.Beside("overlay.json"), []byte(overlay), 0o600))
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+s.Beside("overlay.json"))
	s.edit(t, "first")
	return s
}

// edit gives the program a greeting, and replaces further pairs of text.
func (s shop) edit(t *testing.T, greeting string, pairs ...string) {
	text := strings.NewReplacer(append(pairs, "Welcome to the shop", greeting)...).Replace(s.source)
	must(t, os.WriteFile(s.Beside("main.txt"), []byte(text), 0o600))
}

// outcome has a line for each task that has changed something or failed, sorted.
type outcome []string

func (o *outcome) add(host, task, result string) {
	if result == "changed" || result == "failed" {
		*o = append(*o, host+": "+task+": "+result)
		slices.Sort(*o)
	}
}

func (o outcome) String() string { return strings.Join(o, "\n") }

func (s shop) byCommand(t *testing.T, wantOK bool) (o outcome) {
	t.Helper()
	events, code := s.Events(t, s.recipe, "--lock-wait", "2m")
	if (code == 0) != wantOK {
		t.Fatalf("exit code %d\n%s", code, labtest.Failures(events))
	}
	for _, e := range events {
		o.add(e.Host, e.Task, e.Result)
	}
	return o
}

func (s shop) byProgram(t *testing.T, wantOK bool) (o outcome) {
	t.Helper()
	inv, err := inventory.Load(s.Inventory)
	must(t, err)
	client := runner.New(inv, runner.Options{LockWait: 2 * time.Minute, Reporter: report.Func(func(e report.Event) { o.add(e.Host, e.Task, string(e.Result)) })})
	_, err = client.Apply(t.Context(), recipes.Bind("deploy", deploy.Recipe{}))
	if (err == nil) != wantOK {
		t.Fatalf("the run returned %v\n%s", err, o)
	}
	return o
}

func (s shop) wantGreeting(t *testing.T, want string) {
	t.Helper()
	const get = "curl -fsS --noproxy '*' --cacert /etc/ssl/certs/shop.pem --resolve shop.test:443:127.0.0.1 https://shop.test"
	for _, host := range []string{"busybox", "node01"} {
		got := s.On(t, host, get+"/health && "+get)
		if strings.TrimSpace(got) != want {
			t.Fatalf("%s says %q, want %q", host, got, want)
		}
	}
}

// killAfter kills a run once a task with that text in its name has a result.
func (s shop) killAfter(t *testing.T, task string) {
	t.Helper()
	s.Interrupt(t, func(e labtest.Event) bool { return e.Result != "" && strings.Contains(e.Task, task) }, labtest.Kill(0), s.recipe)
}

// The command and the program take turns. Each must find nothing to do after the other.
func TestLabShop(t *testing.T) {
	s := startShop(t)
	wantNothing := func(o outcome) {
		t.Helper()
		if len(o) > 0 {
			t.Fatalf("a second run has changes:\n%s", o)
		}
	}

	t.Log("a compile error")
	s.edit(t, "first", "log.Fatal", "log.Fatality")
	out, errs, code := s.Run(t, "apply", s.recipe)
	if code == 0 {
		t.Fatal("the run has succeeded")
	}
	wantText(t, out+errs, "undefined: log.Fatality")
	s.On(t, "busybox", "! command -v nft && ! [ -e /opt/shop ]")

	t.Log("the first run, from a plan")
	s.edit(t, "first")
	s.plan(t)
	s.Apply(t, "shop.plan")
	s.wantGreeting(t, "first")
	s.On(t, "busybox", "systemctl is-active shop-backup.timer && systemctl start shop-backup && test -s /var/backups/shop/shop.dump")
	s.On(t, "node01", "systemctl is-enabled nftables-hrun-inet-shop && nft flush ruleset && systemctl restart nftables-hrun-inet-shop && nft list table inet shop")
	wantNothing(s.byProgram(t, true))

	t.Log("a good release")
	s.edit(t, "second")
	s.byProgram(t, true)
	s.wantGreeting(t, "second")
	wantNothing(s.byCommand(t, true))

	t.Log("a bad release")
	s.edit(t, "bad", "SELECT 1", "SELECT missing")
	command := s.byCommand(t, false)
	s.wantGreeting(t, "second")
	s.On(t, "busybox", `cd /opt/shop/releases && for r in *; do grep -qx "$r" ../healthy || rm -r "$r"; done`)
	program := s.byProgram(t, false)
	s.wantGreeting(t, "second")
	wantText(t, command.String(), "busybox: wait until shop is healthy: failed")
	if !slices.Equal(command, program) || strings.Contains(command.String(), "node01") {
		t.Fatalf("want the same work, on the first host only. The command:\n%s\nThe program:\n%s", command, program)
	}

	t.Log("a killed run")
	s.edit(t, "third")
	s.killAfter(t, "unit file shop.service")
	s.byProgram(t, true)
	s.wantGreeting(t, "third")
	wantNothing(s.byCommand(t, true))

	t.Log("a plan shows all changes, and the kept releases are no leftovers")
	s.edit(t, "fourth")
	if shown := s.plan(t); strings.Contains(shown, "leftover") {
		t.Error(shown)
	}
	s.Apply(t, "shop.plan", "--strict-plan")
	s.wantGreeting(t, "fourth")
}

func (s shop) plan(t *testing.T) string {
	t.Helper()
	out, errs, code := s.Run(t, "plan", s.recipe, "-o", "shop.plan")
	if code != 0 {
		t.Fatalf("plan: exit code %d\n%s%s", code, out, errs)
	}
	return out + errs
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("%q is missing in:\n%s", part, text)
		}
	}
}
