package verify_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestDnsmasq(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/dnsmasq")
	beside := func(root string) {
		put(t, root+"/other", "dhcp-host=08:00:27:00:00:01,192.0.2.9\ndhcp-leasefile=/run/leases\n")
		put(t, root+"/old.dpkg-old", "nonsense\n")
		put(t, root+"/draft~", "nonsense\n")
		put(t, root+"/#draft#", "nonsense\n")
	}
	verified(t, func(root string) sh.Script { return verify.Dnsmasq(root + "/it's conf") }, beside,
		verdict{"good", "interface=lan\nbind-dynamic\ndhcp-range=192.0.2.1,192.0.2.7,12h\n", ""},
		verdict{"unknown option", "no-resolv\nnonsense\n", "bad option at line 2 of"},
		verdict{"value where there is none", "no-resolv=yes\n", "extraneous parameter at line 1"},
		verdict{"no address", "dhcp-option=option:router,192.0.2\n", "bad IPv4 address"},
		verdict{"address that another file gives away", "dhcp-host=08:00:27:00:00:03,192.0.2.9\n", "duplicate dhcp-host IP address 192.0.2.9"},
		verdict{"option of another file", "dhcp-leasefile=/run/mine\n", "illegal repeated keyword"},
		verdict{"file that is missing", "conf-file=ROOT/none\n", "none: No such file"},
	)
}

// The old version of the file does not conflict with the new one.
func TestDnsmasqReplaces(t *testing.T) {
	const old = "dhcp-leasefile=/run/leases\n"
	h := taskstest.NewHost(t, "dash", nil)
	put(t, h.Root+"/conf", old)
	change, err := h.Plan(file.Content{Path: h.Root + "/conf", Body: old + "no-resolv\n", Verify: verify.Dnsmasq(h.Root + "/conf")})
	if err != nil {
		t.Fatal(err)
	}
	if r := h.Run(change.Script()); r.Err() != nil {
		t.Error(r.Err())
	}
}

// Each of these drop-ins passes dnsmasq --test, and stops the real server from starting.
func TestDnsmasqRefusesWhatFailsAtStartup(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "dnsmasq")
	const own = "bind-dynamic\ndhcp-range=192.0.2.1,192.0.2.7\n"
	for other, want := range map[string]string{
		"  bind-interfaces # for libvirt\n":             "bind-interfaces in ROOT/other conflicts with bind-dynamic in ROOT/conf",
		"conf-file=\"ROOT/more/static.conf\"\n":         "bind-interfaces in ROOT/more/static.conf",
		"conf-dir=ROOT/more,*.conf\n":                   "bind-interfaces in ROOT/more/static.conf",
		"conntrack\nquery-port=0\n":                     "conntrack in ROOT/other conflicts with query-port=0",
		"auth-zone=example.org\n":                       "needs auth-server",
		"dnssec\ntrust-anchor=.,1,8,2,00\ncache-size=9": "cache-size=9 in ROOT/other is too small",
		"min-port=5000\nmax-port=4000\n":                "too few ports",
		"min-port=65535\nport-limit=2\n":                "too few ports",
		"enable-ubus\n":                                 "not supported by this build",
		"user=no-such-user\n":                           "unknown user",
		"group=no-such-group\n":                         "unknown group",
		"enable-tftp\ntftp-root=ROOT/none\n":            "needs the directory ROOT/none",
		"log-facility=ROOT/none/log\n":                  "needs the directory ROOT/none",
		"dhcp-leasefile=ROOT/none/leases\n":             "needs the directory ROOT/none",
		"resolv-file=ROOT/none/resolv.conf\n":           "needs the directory ROOT/none",

		"#bind-interfaces\nconf-file=ROOT/other\n":                         "",
		"conf-dir=ROOT/more,.conf\nconf-dir=ROOT/more,*.bak\n":             "",
		"enable-tftp\ntftp-no-fail\ntftp-root=ROOT/none\nuser=root\n":      "",
		"auth-zone=example.org\nauth-server=ns.example.org\nmax-port=2000": "",
	} {
		h := taskstest.NewHost(t, "dash", nil)
		put(t, h.Root+"/other", strings.ReplaceAll(other, "ROOT", h.Root))
		put(t, h.Root+"/more/static.conf", "bind-interfaces\n")
		put(t, h.Root+"/.new", own)
		r := h.Run(verify.Dnsmasq(h.Root+"/conf") + ` "$ROOT/.new"`)
		if said := strings.ReplaceAll(r.Stderr, h.Root, "ROOT"); (r.Status != 0) != (want != "") || !strings.Contains(said, want) || want == "" && said != "" {
			t.Errorf("%q: status %d, said %q, want %q", other, r.Status, said, want)
		}
		if want == "" {
			continue
		}
		out, _ := exec.Command("timeout", "20", "unshare", "--net", "dnsmasq", "--keep-in-foreground", "--log-facility=-", "--pid-file",
			"--dhcp-leasefile="+h.Root+"/.leases", "-C", h.Root+"/other", "-C", h.Root+"/.new").CombinedOutput()
		if len(out) == 0 || strings.Contains(string(out), "started") {
			t.Errorf("%q is refused, but dnsmasq says %q", other, out)
		}
	}
}
