//go:build soak

package qemu_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// A virtual machine boots, configures itself by its seed, and is logged in to
// with a certificate. This is a soak test because building the disk image and an
// emulated boot take four minutes.
func TestSoakQemuMachine(t *testing.T) {
	l := labtest.Start(t, "testdata/machine.yaml")
	questions := []struct{ script, want string }{
		{"hostname -f", "busybox.kube.demo"},
		{"sudo cloud-init status", "status: done"},
		{"systemd-detect-virt --container", "none"},
		{"ip -d -o link show enp0s3.41 | grep -o 'vlan .* id 41'", "vlan protocol 802.1Q id 41"},
		{"ip -o -4 addr show enp0s3.41 | grep -o 'inet [^ ]*'", "inet 192.168.4.30/27"},
		{"sudo find /root /home -name authorized_keys -size +0", ""},
		{"systemctl --failed --no-legend", ""},
	}
	var script, want strings.Builder
	for i, q := range questions { // in one login, which takes seconds on an emulated processor
		fmt.Fprintf(&script, "echo \"%d: $(%s)\"\n", i, q.script)
		fmt.Fprintf(&want, "%d: %s\n", i, q.want)
	}
	if out, err := l.AsUser(t, "busybox", script.String()); err != nil || out != want.String() {
		t.Errorf("error %v; the machine says\n%swant\n%s", err, out, &want)
	}
	if events, code := l.Events(t, "vm"); code != 0 || labtest.Total(events).Changed != 0 {
		t.Errorf("a second run: exit %d, %+v", code, labtest.Total(events))
	}
}
