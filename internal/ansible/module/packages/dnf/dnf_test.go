package dnf

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/hosttask/yum"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
	"github.com/hrun-dev/hrun/tasks/taskstest/rpmtest"
)

type (
	args = scratchtest.Args
	want = module.Result
)

// rocky returns a host with the real dnf and rpm.
func rocky(t *testing.T) *scratchtest.Host {
	t.Parallel()
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Host = rpmtest.NewHost(t, "dash",
		rpmtest.Package{Name: "aa", Version: "1.0-1", Provides: []string{"virtual"}, Files: map[string]string{"/opt/aa": ""}},
		rpmtest.Package{Name: "aa", Version: "2.0-1", Provides: []string{"virtual"}},
		rpmtest.Package{Name: "bb-2-tools", Version: "1.0-1", Epoch: 3, Requires: []string{"aa"}, Recommends: []string{"cc"}},
		rpmtest.Package{Name: "cc", Version: "1.0-1"},
	)
	h.Shell.Env = append(h.Shell.Env, "TMPDIR=/tmp")
	return h
}

func TestInstall(t *testing.T) {
	h := rocky(t)
	h.Expect("dnf", args{"name": "aa-1.0"}, want{"changed": true, "results": []string{"Installed: aa-1.0-1.noarch"}})
	h.Check = true // shows whether dnf would run
	h.Expect("yum", args{"name": "aa"}, want{"changed": false, "msg": "Nothing to do"})
	h.Expect("dnf", args{"name": []any{"aa.noarch, aa-0:1.0-1", "aa-1.*", "aa >= 0.9", "aa<2", "virtual", "/opt/aa", "aa-0.9"}},
		want{"changed": false})
	h.Expect("dnf", args{"name": "cc,aa-2.0", "state": "removed"}, want{"changed": false})
	h.Expect("dnf", args{"name": "aa > 1.0"}, want{"changed": true, "results": nil})
	h.Expect("dnf", args{"name": "aa cc"}, want{"failed": true})
	h.Expect("dnf", args{"name": "/nosuch.rpm"}, want{"failed": true})
	if _, ok := h.Answer(yum.Transaction{Specs: []string{"aa"}, State: yum.Present}); !ok {
		t.Error("the question has no answer")
	}
}

func TestKey(t *testing.T) {
	h := rocky(t)
	key, err := os.ReadFile("../../../../../tasks/repository/testdata/toys.asc")
	if err != nil {
		t.Fatal(err)
	}
	debiantest.Write(t, h.Host, "opt/key", string(key))
	h.Expect("rpm_key", args{"key": "/opt/key", "fingerprint": "0123456789ABCDEF"}, want{"failed": true})
	h.Expect("rpm_key", args{"key": "/opt/key", "fingerprint": "02E7 B004 E88F ADCE 8D88  6399 807A 64BD CAAD E579"}, want{"changed": true})
	h.Expect("rpm_key", args{"key": "file:///opt/key"}, want{"changed": false})
	h.Expect("rpm_key", args{"key": "0xcaade579", "state": "absent"}, want{"changed": true})
	h.Expect("rpm_key", args{"key": "0xcaade579"}, want{"failed": true})
}

func TestDownloadOnlyRemovesNothing(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"rpm": ":", "dnf": ":"})
	for _, a := range []args{{"state": "absent"}, {"autoremove": true}, {"state": "latest", "autoremove": true}} {
		a["name"], a["download_only"] = "aa", true
		if _, err := h.Module("dnf", a); err == nil || !strings.Contains(err.Error(), "download_only cannot") {
			t.Errorf("%v: got %v, want a refusal", a, err)
		}
	}
}
