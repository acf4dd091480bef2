package racetest

import (
	"bytes"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// A host's lock tells which machine it is. So hosts with one state directory are names of one machine.
const hosts = `
all:
  vars:
    ansible_connection: local
    top: TOP
    dir: "TOP/{{ inventory_hostname }}"
  hosts:
    hub: {hrun_state: TOP/state/hub}
  children:
    web:
      hosts:
        web1: {number: 1, neighbor: web2, hrun_state: TOP/state/1}
        web2: {number: 2, neighbor: web3, hrun_state: TOP/state/2}
        web3: {number: 3, neighbor: web4, hrun_state: TOP/state/shared}
        web4: {number: 4, neighbor: web1, hrun_state: TOP/state/shared}
`

func TestHostsShareVariablesFilesAndDelegates(t *testing.T) {
	const all, peers, collected = "web1 web2 web3 web4", "web1:8001,8002,8003,8004", "web1=8001;web3=8003;"
	want := map[string]map[string]string{
		"hub":   {"http": all, "https": all, "announced": all, "rescued": "web2", "batches": "web1+web2 web3+web4"},
		"web1":  {"peers": peers, "log": "restarted", "app": "tcp:8002", "visitor": "web4"},
		"web2":  {"peers": peers, "log": "restarted", "app": "tcp:8003", "visitor": "web1", "collected": collected},
		"web3":  {"peers": peers, "log": "restarted", "app": "tcp:8004", "visitor": "web2"},
		"web4":  {"peers": peers, "log": "restarted", "app": "tcp:8001", "visitor": "web3", "collected": collected},
		"added": {"collected": collected},
	}
	for _, strategy := range []string{"linear", "free"} {
		t.Run(strategy, func(t *testing.T) {
			top := t.TempDir()
			for host := range want {
				must(t, os.Mkdir(filepath.Join(top, host), 0o755))
			}
			client, site := newSite(t, top, strategy)
			for _, step := range []struct {
				name             string
				run              func(context.Context, ...recipes.Recipe) (runner.Result, error)
				pending, changed string
				files            map[string]map[string]string
			}{
				{"first check", client.Check, "added " + all, "", nil},
				{"first apply", client.Apply, "", "added " + all, want},
				{"second apply", client.Apply, "", "", want},
			} {
				result, err := step.run(t.Context(), site)
				if err != nil {
					t.Fatalf("%s: %v", step.name, err)
				}
				pending, changed := strings.Join(result.Pending(), " "), strings.Join(result.Changed(), " ")
				if pending != step.pending || changed != step.changed {
					t.Errorf("%s: %q are pending and %q changed, want %q and %q", step.name, pending, changed, step.pending, step.changed)
				}
				for host := range want {
					if got := filesIn(t, filepath.Join(top, host)); !maps.Equal(got, step.files[host]) {
						t.Errorf("%s: %s has %q, want %q", step.name, host, got, step.files[host])
					}
				}
			}
		})
	}
}

// newSite copies the playbook below top, with the strategy filled in.
func newSite(t *testing.T, top, strategy string) (*runner.Client, playbook.Playbook) {
	must(t, os.CopyFS(top, os.DirFS("testdata")))
	site := filepath.Join(top, "site.yml")
	text, err := os.ReadFile(site)
	must(t, err)
	must(t, os.WriteFile(site, bytes.ReplaceAll(text, []byte("STRATEGY"), []byte(strategy)), 0o644))
	hostsFile := filepath.Join(top, "hosts.yaml")
	must(t, os.WriteFile(hostsFile, []byte(strings.ReplaceAll(hosts, "TOP", top)), 0o644))
	inv, err := inventory.Load(hostsFile)
	must(t, err)
	return runner.New(inv, runner.Options{Reporter: new(lastEvent)}), playbook.Playbook{Files: []string{site}}
}

// lastEvent has no lock, so the race detector notices if events are not reported one at a time.
type lastEvent struct{ report.Event }

func (l *lastEvent) Report(e report.Event) { l.Event = e }

// filesIn returns the lines of each file, sorted, since hosts append in any order.
func filesIn(t *testing.T, dir string) map[string]string {
	entries, err := os.ReadDir(dir)
	must(t, err)
	files := map[string]string{}
	for _, entry := range entries {
		text, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		must(t, err)
		files[entry.Name()] = strings.Join(slices.Sorted(strings.FieldsSeq(string(text))), " ")
	}
	return files
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
