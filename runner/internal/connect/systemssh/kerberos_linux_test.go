package systemssh

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/waittest"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

const createRealm = `ip link set lo up
cat >krb5.conf <<END
[libdefaults]
default_realm = HRUN.TEST
dns_lookup_kdc = false
dns_canonicalize_hostname = false
k5login_directory = $PWD
[realms]
HRUN.TEST = {
  kdc = 127.0.0.1
  database_name = $PWD/principals
  key_stash_file = $PWD/stash
}
END
kdb5_util create -s -P master
for pair in ann:ann.keytab host/node.hrun.test:host.keytab; do
  kadmin.local -q "addprinc -randkey ${pair%:*}"
  kadmin.local -q "ktadd -k $PWD/${pair#*:} ${pair%:*}"
done
echo ann@HRUN.TEST >root`

func TestKerberosLogin(t *testing.T) {
	testenv.NeedListed(t, "root", "namespaces", "ip", "ssh", "/usr/sbin/sshd", "krb5kdc", "kadmin.local", "kinit")
	if os.Getpid() != 1 { // the namespaces keep the KDC from the network, and end it with the test
		out, err := exec.Command("unshare", "--net", "--pid", "--kill-child", os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$").CombinedOutput()
		if err != nil || !strings.Contains(string(out), "--- PASS") {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	dir := t.TempDir()
	for name, file := range map[string]string{
		"KRB5_CONFIG": "krb5.conf", "KRB5_KDC_PROFILE": "krb5.conf", "KRB5_KTNAME": "host.keytab", "KRB5CCNAME": "tickets", "KRB5RCACHEDIR": "",
	} {
		t.Setenv(name, dir+"/"+file)
	}
	script(t, dir, createRealm)
	must(t, exec.Command("krb5kdc", "-n").Start())
	s := newSSHD(t, "GSSAPIAuthentication yes", "GSSAPIStrictAcceptorCheck no", "PubkeyAuthentication no", "KbdInteractiveAuthentication no")
	h := with(s.host, "GSSAPIAuthentication=yes", "GSSAPIServerIdentity=node.hrun.test")

	if _, err := newDialer().Dial(t.Context(), h); !errors.Is(err, transport.ErrLoginRefused) {
		t.Fatalf("without a ticket: %v", err)
	}
	waittest.Until(t, "the KDC grants a ticket", func() bool { return exec.Command("kinit", "-k", "-t", dir+"/ann.keytab", "ann").Run() == nil })
	connectionOf(t.Context(), t, dial(t, newDialer(), h))

	_, err := new(sshx.Dialer).Dial(t.Context(), h)
	e, ok := errors.AsType[*transport.UnreachableError](err)
	if !ok || !strings.Contains(e.Hint, "Kerberos") || !strings.Contains(e.Hint, "hrun_ssh_client=system") {
		t.Errorf("the built-in client says %#v", err)
	}
}
