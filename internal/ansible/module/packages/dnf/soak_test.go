//go:build soak

package dnf

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
	"github.com/hrun-dev/hrun/tasks/taskstest/rpmtest"
)

func TestSoakLife(t *testing.T) {
	h := rocky(t)
	old := strings.TrimSpace(h.Run("find /repo -name 'aa-1.0*.rpm'").Stdout)
	h.Expect("dnf", args{"name": "nosuch"}, want{"failed": true, "failures": []string{"No package nosuch available."}})
	h.Expect("dnf", args{"name": "cc", "disablerepo": "*"}, want{"failed": true})
	h.Expect("dnf", args{"name": old, "disable_gpg_check": true}, did("Installed: aa-1.0-1.noarch"))
	h.Expect("dnf", args{"name": "file://" + old}, did())
	h.Expect("dnf", args{"name": "aa,bb-2-tools", "install_weak_deps": false, "update_cache": true}, did("Installed: bb-2-tools-1.0-1.noarch"))
	h.Expect("dnf", args{"name": "*", "state": "latest", "exclude": "aa,cc"}, did())
	h.Expect("dnf", args{"name": "aa,cc", "state": "latest", "update_only": true, "install_weak_deps": false},
		did("Packages providing cc not installed due to update_only specified", "Installed: aa-2.0-1.noarch", "Removed: aa-1.0-1.noarch"))
	h.Expect("dnf", args{"name": old}, did())
	h.Check = true
	h.Expect("dnf", args{"name": "aa", "state": "latest"}, did())
	h.Expect("dnf", args{"name": "*", "state": "latest"}, did())
	h.Check = false
	h.Expect("dnf", args{"name": "aa-1.0", "allow_downgrade": true, "exclude": "cc"}, did("Installed: aa-1.0-1.noarch", "Removed: aa-2.0-1.noarch"))
	h.Expect("dnf", args{"name": "cc", "download_only": true, "download_dir": "/opt/rpms"}, did("Downloaded: cc-1.0-1.noarch.rpm"))
	h.Expect("dnf", args{"name": "aa", "state": "absent"}, did("Removed: aa-1.0-1.noarch", "Removed: bb-2-tools-1.0-1.noarch"))
	h.Expect("dnf", args{"name": "bb-2-tools"}, want{"changed": true})
	h.Expect("dnf", args{"name": "bb-2-tools", "state": "absent"}, did("Removed: bb-2-tools-1.0-1.noarch"))
	h.Expect("dnf", args{"autoremove": true}, did("Removed: aa-2.0-1.noarch", "Removed: cc-1.0-1.noarch"))
}

func TestSoakRealPackageWinsOverProvider(t *testing.T) {
	h := rocky(t)
	h.Expect("dnf", args{"name": "aa-1.0"}, did("Installed: aa-1.0-1.noarch"))
	h.Expect("dnf", args{"name": "virtual", "update_cache": true}, did())
	h.Expect("dnf", args{"name": "aa,cc", "update_only": true}, did(
		"Packages providing cc not installed due to update_only specified", "Installed: aa-2.0-1.noarch", "Removed: aa-1.0-1.noarch"))
	rpmtest.Publish(t, h.Host, "repo", rpmtest.Package{Name: "virtual", Version: "1.0-1"})
	h.Expect("dnf", args{"name": "virtual", "state": "absent", "update_cache": true}, did())
	h.Expect("dnf", args{"name": "virtual"}, did("Installed: virtual-1.0-1.noarch"))
	h.Run("mkdir /opt/root")
	h.Expect("dnf", args{"name": "cc", "installroot": "/opt/root"}, did("Installed: cc-1.0-1.noarch"))
}

func TestSoakLatestOfWhatIsReplaced(t *testing.T) {
	h := rocky(t)
	h.Expect("dnf", args{"name": "aa-1.0,cc"}, want{"changed": true})
	rpmtest.Publish(t, h.Host, "repo", rpmtest.Package{Name: "dd", Version: "1.0-1", Provides: []string{"cc"}, Obsoletes: []string{"cc < 2"}})
	h.Expect("dnf", args{"update_cache": true}, did())
	h.Expect("dnf", args{"name": "cc", "state": "latest"}, did("Installed: dd-1.0-1.noarch", "Removed: cc-1.0-1.noarch"))
	h.Expect("dnf", args{"name": "cc,virtual", "state": "latest"}, did("Installed: aa-2.0-1.noarch", "Removed: aa-1.0-1.noarch"))
}

func TestSoakModuleStreams(t *testing.T) {
	h := rocky(t)
	streams := "---\ndocument: modulemd-defaults\nversion: 1\ndata: {module: mod, profiles: {'1': [default], '2': [default]}}\n...\n"
	for _, n := range []string{"1", "2"} {
		streams += "---\ndocument: modulemd\nversion: 2\ndata: {name: mod, stream: '" + n + "', version: 1, context: c, arch: noarch, " +
			"summary: toy, description: toy, license: {module: [MIT]}, profiles: {default: {rpms: [aa]}}, " +
			"artifacts: {rpms: ['aa-0:" + n + ".0-1.noarch']}}\n...\n"
	}
	debiantest.Write(t, h.Host, "repo/modules.yaml", streams)
	rpmtest.Publish(t, h.Host, "repo")
	h.Expect("dnf", args{"name": "@mod:1"}, did("Module mod:1 installed.", "Installed: aa-1.0-1.noarch"))
	h.Expect("dnf", args{"name": "@mod:1"}, did())
	h.Expect("dnf", args{"name": "@mod:1", "state": "absent"}, did("Module mod:1 removed.", "Removed: aa-1.0-1.noarch"))
	h.Expect("dnf", args{"name": "@mod:1", "state": "absent"}, did())
	h.Expect("dnf", args{"name": "@mod:2"}, did("Module mod:2 installed.", "Installed: aa-2.0-1.noarch"))
}
