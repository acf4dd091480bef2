package apt

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

type (
	args = scratchtest.Args
	want = module.Result
)

// debian returns a host with the real apt. What it finds in /opt/bin comes first.
func debian(t *testing.T) *scratchtest.Host {
	t.Parallel()
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Host = debiantest.NewHost(t, "dash")
	h.Shell.Env = append(h.Shell.Env, "TMPDIR=/tmp", "PATH=/opt/bin:/usr/sbin:/usr/bin")
	return h
}

func run(t *testing.T, h *scratchtest.Host, script sh.Script) string {
	t.Helper()
	r := h.Run(script)
	if r.Err() != nil {
		t.Fatal(r.Err())
	}
	return r.Stdout
}

func fake(t *testing.T, h *scratchtest.Host, name, script string) {
	debiantest.Write(t, h.Host, "opt/bin/"+name, "#!/bin/sh\n"+script+"\n")
	run(t, h, "chmod +x /opt/bin/*")
}

func TestInstall(t *testing.T) {
	h := debian(t)
	debiantest.Publish(t, h.Host, debiantest.Package{Name: "aa", Version: "1.0"}, debiantest.Package{Name: "bb", Version: "2.0", Control: "Depends: aa\n"})
	h.Check = true // there are no lists yet
	h.Expect("apt", args{"name": "bb", "update_cache": true}, want{"changed": true, "stdout": nil})
	h.Expect("apt", args{"name": "bb", "state": "latest"}, want{"changed": true})
	h.Check = false
	h.Expect("apt", args{"name": "bb"}, want{"failed": true, "msg": "No package matching 'bb' is in apt's lists; check the name, or set update_cache"})
	h.Expect("apt", args{"name": "bb", "update_cache": true}, want{"changed": true, "cache_updated": true})
	h.Expect("apt", args{"name": "bb-"}, want{"failed": true})
	h.Expect("apt", args{"name": "aa"}, want{"changed": false})
	if got := run(t, h, "apt-mark showauto"); got != "" {
		t.Errorf("still automatic: %s", got)
	}

	fake(t, h, "apt-get", "touch /opt/asked")
	fake(t, h, "apt-cache", "touch /opt/asked")
	h.Expect("apt", args{"name": "aa=1.0,bb>=1", "cache_valid_time": 3600}, want{"changed": false, "cache_updated": false})
	h.Expect("apt", args{"name": "cc,dd*", "state": "absent"}, want{"changed": false})
	run(t, h, "[ ! -e /opt/asked ]")
	of := func(state, name string) tasks.Task {
		return aptget.Selection{State: state, Specs: []aptget.Spec{{Name: name}}}
	}
	for _, task := range []tasks.Task{of(aptget.Present, "aa"), of(aptget.Absent, "cc"), aptget.Mark{Name: "bb"}} {
		if got, ok := h.Answer(task, of(aptget.Present, "bb"), of(aptget.Present, "nosuch")); !ok || got != h.Probe(task) {
			t.Errorf("%s: the answer is %q, %t", task, got, ok)
		}
	}
}

func TestInterruptedDpkgIsCompleted(t *testing.T) {
	h := debian(t)
	debiantest.Publish(t, h.Host, debiantest.Package{Name: "aa", Version: "1.0"})
	h.Expect("apt", args{"update_cache": true}, want{"changed": true})
	run(t, h, ": >/var/lib/dpkg/updates/0001")
	h.Expect("apt", args{"name": "aa"}, want{"changed": true})
}

func TestPolicyIsRestoredAfterACrash(t *testing.T) {
	h := debian(t)
	// Only the scratch host's own directory may be written.
	at := func(s sh.Script) sh.Script {
		return sh.Script(strings.ReplaceAll(string(s), "/usr/sbin/policy", "/opt/policy"))
	}
	for _, own := range []string{"", "own\n"} {
		run(t, h, "mkdir -p /opt; rm -f /opt/policy*; "+module.If(own != "", "echo own >/opt/policy-rc.d"))
		if got := run(t, h, at(aptget.WithPolicy("101", "/opt/policy-rc.d; echo $?"))+"; trap - 0"); got != "101\n" {
			t.Errorf("the policy exits with %q", got)
		}
		c, err := aptget.OwnPolicy{}.Plan(run(t, h, at(aptget.OwnPolicy{}.Probe())))
		if err != nil || c.Empty() {
			t.Fatalf("the policy that is left goes unnoticed: %v", err)
		}
		if got := run(t, h, at(c.Script()+"\n"+aptget.OwnPolicy{}.Probe())+"\ncat /opt/policy* 2>/dev/null || :"); got != own {
			t.Errorf("got %q, want %q", got, own)
		}
	}
}

func TestUnreachableSourceFailsTheUpdate(t *testing.T) {
	h := debian(t)
	fake(t, h, "apt-get", "echo >>/opt/tries; echo 'W: Failed to fetch the list'")
	h.Expect("apt", args{"update_cache": true, "update_cache_retries": 2, "update_cache_retry_max_delay": 0}, want{"failed": true, "changed": false})
	if got := run(t, h, "cat /opt/tries"); got != "\n\n" {
		t.Errorf("apt-get ran %d times, want 2", len(got))
	}
}

func TestKeyServers(t *testing.T) {
	h := debian(t)
	const id = "02E7B004E88FADCE8D886399807A64BDCAADE579"
	key, err := os.ReadFile("../../../../../tasks/repository/testdata/toys.asc")
	if err != nil {
		t.Fatal(err)
	}
	debiantest.Write(t, h.Host, "opt/key", string(key))
	fake(t, h, "curl", `for word; do case $last in -D) head=$word ;; -o) to=$word ;; esac; last=$word; done
echo 'HTTP/1.1 200 OK' >"$head"
case $(cat) in
*'/~me/+archive/ubuntu/toys') echo '{"signing_key_fingerprint": "`+id+`"}' ;;
*'https://keyserver.ubuntu.com/pks/lookup?'*0x`+id+` | *'http://keys.example.org:11371/pks/lookup?'*) cat /opt/key ;;
*) echo 'HTTP/1.1 404 Not Found' >"$head" ;;
esac >"$to"`)
	ppa := args{"repo": "ppa:me/toys", "codename": "noble", "update_cache": false}
	h.Expect("apt_repository", ppa, want{"sources_added": []string{aptget.SourcesDirectory + "ppa_me_toys_noble.list"}})
	h.Expect("apt_repository", args{"repo": "deb https://ppa.launchpadcontent.net/me/toys/ubuntu noble main"}, want{"changed": false})
	h.Expect("apt_repository", args{"repo": "ppa:me", "codename": "noble", "update_cache": false}, want{"failed": true})
	h.Expect("apt_key", args{"id": id}, want{"changed": false})
	h.Expect("apt_key", args{"id": id, "state": "absent"}, want{"changed": true})
	h.Expect("apt_key", args{"id": "12345678", "keyserver": "keys.example.org"}, want{"failed": true})
	h.Expect("apt_key", args{"id": id, "keyserver": "keys.example.org"}, want{"changed": true, "after": []string{id[24:]}})
	h.Expect("apt_key", args{"data": string(key)}, want{"changed": false, "short_id": id[32:]})
	h.Expect("apt_key", args{"data": "<html>"}, want{"failed": true})
}
