//go:build lab && soak

package become_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// stacks are the two examples of pam_faillock(8), and one that goes on after a failure.
func stacks() map[string]string {
	const preauth, unix, authfail = "pam_faillock.so preauth\n", "pam_unix.so nodelay\n", "pam_faillock.so authfail\n"
	return map[string]string{
		"authsucc": "auth [success=1 default=bad] " + unix + "auth [default=die] " + authfail + "auth sufficient pam_faillock.so authsucc\nauth required pam_deny.so\n",
		"preauth":  "auth required " + preauth + "auth sufficient " + unix + "auth [default=die] " + authfail + "auth required pam_deny.so\n",
		"ignore":   "auth requisite " + preauth + "auth [success=1 default=ignore] " + unix + "auth [default=die] " + authfail + "auth required pam_permit.so\n",
		"optional": "auth requisite " + preauth + "auth sufficient " + unix + "auth optional " + authfail + "auth required pam_deny.so\n",
	}
}

func TestSoakRealProgramsCountOneFailure(t *testing.T) {
	for _, system := range []systemtest.System{systemtest.Debian13, systemtest.Uutils} {
		m := system.Start(t)
		asRoot := func(t *testing.T, script string, args ...string) string {
			t.Helper()
			words := slices.Concat(m.Enter, []string{"sh", "-ec", script, "sh"}, args)
			out, err := exec.Command(words[0], words[1:]...).CombinedOutput()
			if err != nil {
				t.Fatalf("%s: %v\n%s", script, err, out)
			}
			return strings.TrimSpace(string(out))
		}
		asRoot(t, `for user in ann app; do useradd $user; echo $user:right | chpasswd; done
printf 'ann ALL=(ALL) ALL\nDefaults timestamp_timeout=0\n' >/etc/sudoers.d/ann
echo nodelay >/etc/security/faillock.conf`)
		login := slices.Concat(m.Enter, []string{"setpriv", "--reuid=ann", "--regid=ann", "--init-groups"})
		for name, stack := range stacks() {
			for _, method := range []string{"sudo", "su"} {
				t.Run(string(system)+"/"+name+"/"+method, func(t *testing.T) {
					asRoot(t, `printf %s "$1" >/etc/pam.d/common-auth; rm -rf /run/faillock; mkdir /run/faillock`, stack)
					a := newAccount(t, "exit 9\n")
					a.dialer = local.Prefix(func(inventory.Host) []string { return login })
					b := inventory.Become{User: other, Method: method, Exe: "/usr/bin/" + method, Password: "mistyped"}
					for range 3 {
						a.isRefused(a.become(b), transport.PasswordWrong)
					}
					failures := asRoot(t, `while pgrep -U ann -x --ns $$ --nslist mnt "$1" >/dev/null; do sleep 0.1; done
for user in ann app; do faillock --user $user; done | grep -c ' V$' || :`, method)
					if failures != "1" {
						t.Errorf("the host has counted %s failures", failures)
					}
					b.Password = "right"
					if err := a.become(b); err != nil {
						t.Errorf("the right password: %v", err)
					}
				})
			}
		}
	}
}
