package settings

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

func TestHostnameWithoutSystemd(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Host, h.Check = debiantest.Bare(t, "dash"), true
	debiantest.Write(t, h.Host, "etc/hostname", "hrun-test\n")
	for _, name := range []string{"web", "web_1"} {
		if _, err := h.Module("hostname", scratchtest.Args{"name": name}); !module.IsUnsupported(err) {
			t.Errorf("%s: got %v, want the bridge", name, err)
		}
	}
	debiantest.Write(t, h.Host, "etc/debian_version", "12\n")
	h.Expect("hostname", scratchtest.Args{"name": "hrun-test"}, module.Result{"changed": false})
	h.Expect("hostname", scratchtest.Args{"name": "hrun-test", "use": "systemd"}, module.Result{"changed": true})
}
