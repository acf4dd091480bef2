package apply

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestUnfinishedHosts(t *testing.T) {
	failure := &runner.RunError{Errors: []error{errors.New("exit status 1")}}
	result := runner.Result{Hosts: map[string]runner.HostResult{
		"failed":   {Err: failure},
		"away":     {Counts: report.Counts{Unreachable: true}},
		"held":     {Counts: report.Counts{Skipped: 1}},
		"reverted": {Counts: report.Counts{Rollback: report.RollbackDone}},
		"done":     {Counts: report.Counts{Changed: 1, Rescued: 1, Inapplicable: 1}},
	}}
	if got := fmt.Sprint(unfinished(result, failure)); got != "[away failed held reverted]" {
		t.Errorf("got %s", got)
	}
	interrupted := &runner.RunError{Errors: []error{failure.Errors[0], context.Canceled}}
	for _, err := range []error{nil, context.Canceled, interrupted} {
		if got := unfinished(result, err); got != nil {
			t.Errorf("after %v: got %s, want no hosts", err, got)
		}
	}
}

func TestLimitSelectsExactlyTheHosts(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	path := filepath.Join(t.TempDir(), "hosts.ini")
	err := os.WriteFile(path, []byte("[web]\nweb[100:299]\n"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	inv, err := inventory.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	for hosts, want := range map[string]string{"web100 web200": "web100,web200", "added web100": "", "web": ""} {
		if got := limitFor(inv, strings.Fields(hosts)); got != want {
			t.Errorf("%s: got %q, want %q", hosts, got, want)
		}
	}
	var many []string
	for i := 100; i < 200; i++ {
		many = append(many, fmt.Sprint("web", i))
	}
	limit := limitFor(inv, many)
	matched, err := inv.Match(limit)
	if !strings.HasPrefix(limit, "@") || len(matched) != len(many) || err != nil {
		t.Errorf("%q selects %d hosts: %v", limit, len(matched), err)
	}
}

func TestLimitIsReplaced(t *testing.T) {
	for args, want := range map[string]string{
		"apply web":                "apply web --limit web1",
		"apply -l web site.yml":    "apply site.yml --limit web1",
		"apply --limit web x -C":   "apply x -C --limit web1",
		"apply --limit=web x":      "apply x --limit web1",
		"apply -Cl web x":          "apply -Cl web x --limit web1",
		"apply -l web -- -odd.yml": "apply --limit web1 -- -odd.yml",
	} {
		if got := strings.Join(withLimit(strings.Fields(args), "web", "web1"), " "); got != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}

func TestLimitMayNameTheImplicitControlNode(t *testing.T) {
	inv, err := inventory.Sources{}.Parse("hosts.ini", []byte("web1\nweb2\n"))
	if err != nil {
		t.Fatal(err)
	}
	if got := limitFor(inv, []string{"localhost", "web2"}); got != "localhost,web2" {
		t.Errorf("got %q", got)
	}
}
