//go:build soak

package typed_test

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// runInMachines is like run, for cases that change packages, accounts or services. Each state is a
// scratch Debian system without a network. The case runs twice, and must succeed in some state.
func runInMachines(t *testing.T, driver string, c sample, what string) map[string]outcome {
	t.Helper()
	all, succeeded := map[string]outcome{}, false
	for state, script := range c.states {
		h := newMachine(t)
		must(t, h.Run("set -e\n"+sh.Script(script)).Err())
		must(t, os.Link(driver, h.Root+"/opt/driver"))
		must(t, os.CopyFS(h.Root+c.role, os.DirFS(c.role)))
		apply := func() outcome {
			r := h.Run("cd /opt; umask 027; " + sh.Cmd("./driver", "hosts", what))
			must(t, r.Err())
			var hosts map[string]outcome
			must(t, json.Unmarshal([]byte(r.Stdout), &hosts))
			return hosts["machine"]
		}
		first, second := apply(), apply()
		description := h.Run(sh.Script(c.machine))
		must(t, description.Err())
		first.files = fmt.Sprintf("%ssecond run: changed %v, failed %v\n", description.Stdout, second.Changed && second.Error == "", second.Error != "")
		all[state], succeeded = first, succeeded || first.Error == ""
	}
	if !succeeded {
		t.Errorf("%s fails in every state", what)
	}
	return all
}

func newMachine(t *testing.T) *taskstest.Host {
	h := debiantest.NewHost(t, "dash")
	debiantest.Publish(t, h,
		debiantest.Package{Name: "aa", Version: "1.0"}, debiantest.Package{Name: "aa", Version: "2.0"},
		debiantest.Package{Name: "bb", Version: "1.0", Control: "Depends: dd\nRecommends: cc\nProvides: virtual\n"},
		debiantest.Package{Name: "cc", Version: "1.0"}, debiantest.Package{Name: "dd", Version: "1.0"})
	for name, body := range map[string]string{
		"opt/hosts":         "machine ansible_connection=local\n",
		"etc/group":         "root:x:0:\nadm:x:4:\nsudo:x:27:\nusers:x:100:\n",
		"etc/shadow":        "root:*:19000:0:99999:7:::\n",
		"etc/login.defs":    "MAIL_DIR /var/mail\nUID_MIN 1000\nGID_MIN 1000\nUSERGROUPS_ENAB yes\n",
		"etc/skel/.profile": "umask 022\n",
		"opt/bin/crontab":   crontab,
		"home/.keep":        "",
	} {
		debiantest.Write(t, h, name, body)
	}
	must(t, os.Chmod(h.Root+"/opt/bin/crontab", 0o755))
	h.Shell.Path = []string{"/opt/bin"}
	h.Shell.Env = append(h.Shell.Env, "HOME=/root", "TMPDIR=/tmp")
	h.Isolate("-n")
	return h
}

// crontab stands in for the program, which comes with a daemon.
const crontab = `#!/bin/sh
user=root
if [ "$1" = -u ]; then user=$2; shift 2; fi
if [ "$1" = - ]; then exec cat >"/opt/crontab.$user"; fi
cat "/opt/crontab.$user" 2>/dev/null || { echo "no crontab for $user" >&2; exit 1; }
`
