package accessfile

import (
	"os/exec"
	"strings"
	"testing"
)

// fakeHost has an sshd with a service and a socket below $root. Its files only count as newer than a unit that
// has started in the past, or than a PID file that is made old.
const fakeHost = `root=$PWD
mkdir -p etc/ssh etc/default proc/7 var/run run/systemd/system usr/lib/systemd/system-generators
touch etc/ssh/sshd_config
echo 7 >var/run/sshd.pid && touch -d tomorrow var/run/sshd.pid
echo sshd >proc/7/comm && printf 'Uid:\t0\t0\n' >proc/7/status
started_with() { printf 'sshd: /usr/sbin/sshd %s [listener] 0 of 10-100 startups\0' "$1" >proc/7/cmdline; }
started_with -D
NeedDaemonReload=no LoadState=loaded KillMode=process year=2200
sshd() { :; }
systemctl() {
	case $* in
	*is-active*) [ ${3%.*} = ssh ] ;;
	*--timestamp*) false ;;
	*Timestamp*) echo "ActiveEnterTimestamp=Wed $year-01-01 00:00:00 UTC" ;;
	*) eval "echo $3=\$$3" ;;
	esac
}
`

func TestSSHDMayRestart(t *testing.T) {
	const noSystemd = "rm -r run; "
	belowRoot := strings.NewReplacer("/etc/", "$root/etc/", "/proc/", "$root/proc/", "/var/run/", "$root/var/run/", "/run/", "$root/run/", "/usr/", "$root/usr/")
	for change, want := range map[string]bool{
		"":                                 true,
		"year=2020":                        true,
		noSystemd + "started_with '-p 22'": true,

		"touch -d yesterday var/run/sshd.pid":  false,
		"rm -r proc/7":                         false,
		`printf 'Uid:\t9\t0\n' >proc/7/status`: false,
		"sshd() { false; }":                    false,
		"started_with '-D -f other'":           false,
		"NeedDaemonReload=yes":                 false,
		"LoadState=masked":                     false,
		"KillMode=control-group":               false,
		"year=2020; touch etc/default/ssh":     false,
		noSystemd:                              false,

		"year=2020; touch usr/lib/systemd/system-generators/sshd-socket-generator": false,
	} {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", fakeHost+change+"\n"+belowRoot.Replace(InspectSSHD)+"sshd_may_restart")
		cmd.Dir = t.TempDir()
		out, err := cmd.CombinedOutput()
		if (err == nil) != want || len(out) > 0 {
			t.Errorf("%q: want %v, got %v: %s", change, want, err, out)
		}
	}
}
