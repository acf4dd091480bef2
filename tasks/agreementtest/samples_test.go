package agreementtest

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/apt"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/debconf"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/kernel"
	"github.com/hrun-dev/hrun/tasks/locale"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/repository"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/timezone"
	"github.com/hrun-dev/hrun/tasks/user"
)

// The unit test of a converted role needs each of its tasks to settle on the simulated host.
func TestPortedTasksSettleOnTheirSamples(t *testing.T) {
	const id, address = "807A64BDCAADE5AB", "https://example.com/key"
	options := map[string]string{"name": "A", "baseurl": "file:///a,file:///b", "gpgcheck": "true"}
	for _, c := range []struct {
		task tasks.Task
		due  bool
	}{
		{apt.TrustedKey{From: address}, true},
		{apt.TrustedKey{ID: id, Server: "keys.example.com", Keyring: "/etc/apt/keyrings/a.gpg"}, true},
		{apt.TrustedKey{ID: id, From: address, Absent: true}, false},
		{cron.Entry{Name: "a", Command: "true"}, true},
		{cron.Entry{Name: "A", Command: "1", Variable: true, User: "root", File: "a"}, true},
		{cron.Entry{Name: "a", File: "a", Absent: true}, false},
		{debconf.Selection{Package: "a", Question: "a/b", Type: "boolean", Value: "True"}, true},
		{debconf.Selection{Package: "a", Question: "a/b", Type: "password", Value: "swordfish"}, true},
		{file.FromURL{Path: "/opt/", URL: address, Mode: 0o4750, Owner: "anna:-"}, true},
		{file.FromURL{Path: "~/a", URL: address, Checksum: "sha256:" + address, Mode: file.NoAccess}, true},
		{file.Permissions{Path: "/a", Symbolic: "+x", Owner: "-:ops"}, true},
		{file.Permissions{Path: "/a", Mode: 0o750, Owner: "anna:ops", Recursive: true}, true},
		{user.Account{Name: "a", Absent: true}, false},
		{user.Account{Name: "a", UID: 400, Group: "b", Groups: user.OnlyIn("c,d"), Comment: new(""), Home: "/opt/a", KeyType: "rsa"}, true},
		{user.Account{Name: "a", Password: sh.NewSecret("$6$salt$hash"), Locked: new(true), NoHome: true}, true},
		{kernel.Loaded{Name: "a", Parameters: "b=1"}, true},
		{kernel.Loaded{Name: "a", Absent: true}, false},
		{locale.Generated{Names: []string{"de_DE.UTF-8"}, IfMissing: true}, true},
		{openssh.Authorization{User: "anna", Keys: "ssh-rsa AAAA", Comment: "a", Exclusive: true}, true},
		{openssh.Authorization{User: "anna", Keys: address}, true},
		{openssh.Authorization{User: "anna", Keys: "ssh-rsa AAAA", Absent: true}, false},
		{repository.Entry{ID: "a", Options: options}, true},
		{repository.Entry{ID: "a", Absent: true}, false},
		{repository.RPMKey{From: address}, true},
		{repository.RPMKey{From: address, Fingerprint: id}, true},
		{repository.RPMKey{From: id, Absent: true}, false},
		{sysctl.Entry{Key: "a.b", Value: "yes", Set: true}, true},
		{sysctl.Entry{Key: "a.b", Value: "fq", NoReload: true}, true},
		{sysctl.Entry{Key: "a.b", Absent: true}, false},
		{timezone.Zone{Name: "Europe/Berlin", UseSystemd: true}, true},
	} {
		before, after := c.task.(tasks.Sampler).Sample()
		if change, err := c.task.Plan(before); err != nil || change.Empty() == c.due {
			t.Errorf("%#v: planned %d steps at first (%v), want some: %t", c.task, len(change.Steps), err, c.due)
		}
		if change, err := c.task.Plan(after); err != nil || !change.Empty() {
			t.Errorf("%#v: planned %+v afterward (%v), want nothing", c.task, change.Steps, err)
		}
	}
}
