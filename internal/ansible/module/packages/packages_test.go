package packages

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

type (
	args = scratchtest.Args
	want = module.Result
)

func TestPackageFindsTheManager(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Host, h.Check = debiantest.NewHost(t, "dash"), true
	h.Expect("package", args{"name": "base"}, want{"changed": false, "cache_updated": false})
	h.Expect("package", args{"name": "base", "state": "absent", "purge": true}, want{"changed": true})
	h.Expect("package", args{"name": "base", "state": "gone"}, want{"failed": true, "changed": false})
	h.Expect("package", args{"name": "base", "enablerepo": "epel"}, want{"failed": true})
	h.Expect("package", args{"name": "base", "use": "portage"}, want{"failed": true})
}
