package apt

import (
	"os"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/aptkey"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

func TestVirtualPackages(t *testing.T) {
	h := debian(t)
	const provides = "Provides: only, either\n"
	debiantest.Publish(t, h.Host,
		debiantest.Package{Name: "aa", Version: "1.0", Control: provides},
		debiantest.Package{Name: "aa", Version: "2.0", Control: provides},
		debiantest.Package{Name: "bb", Version: "1.0", Control: "Provides: either\n"},
	)
	h.Expect("apt", args{"name": "aa=1.0", "update_cache": true}, want{"changed": true})
	h.Expect("apt", args{"name": "only"}, want{"changed": false})
	h.Expect("apt", args{"name": "either"}, want{"failed": true})
	h.Expect("apt", args{"name": "only", "state": "latest"}, want{"changed": true})
	h.Expect("apt", args{"name": "only", "state": "latest"}, want{"changed": false})
}

func TestKeyWithoutAptKey(t *testing.T) {
	h := debian(t)
	key, err := os.ReadFile("../../../../../tasks/repository/testdata/toys.asc")
	if err != nil {
		t.Fatal(err)
	}
	a := args{"data": string(key)}
	h.Expect("apt_key", a, want{"changed": true}) // into trusted.gpg
	run(t, h, "mkdir -p /opt/bin && ln -s /usr/bin/* /opt/bin && rm /opt/bin/apt-key")
	h.Shell.Argv = []string{"/usr/sbin/chroot", h.Root, "/bin/sh", "-c", "umask 027; PATH=/opt/bin; exec sh"}
	h.Expect("apt_key", a, want{"changed": true})
	h.Expect("apt_key", a, want{"changed": false})
	if got := run(t, h, "stat -c %a /etc/apt/trusted.gpg.d/807A64BDCAADE579.gpg"); got != "644\n" {
		t.Errorf("the keyring has the mode %s", got)
	}
	h.Expect("apt_key", args{"data": string(key), "keyring": aptkey.MainKeyring}, want{"failed": true})
	h.Expect("apt_key", args{"id": "CAADE579", "state": "absent"}, want{"changed": true})
	run(t, h, `[ ! -e /etc/apt/trusted.gpg ] && [ -z "$(ls /etc/apt/trusted.gpg.d)" ]`)
}
