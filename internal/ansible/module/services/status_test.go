package services

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
)

func TestStatusHasAllProperties(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"systemctl": `
printf '%s\n' Id=a.service LoadState=loaded ActiveState=active
[ "$2" = -p ] || printf '%s\n' 'After=b.service c.service' 'ExecReload={ path=/bin/sh ; argv[]=x' 'y=1 ; status=0/0 }' MemoryCurrent=7`})
	h.Call.Kept = true
	status := h.Expect("systemd", scratchtest.Args{"name": "a", "state": "started"}, nil)["status"].(map[string]any)
	for name, want := range map[string]any{
		"ActiveState": "active", "After": "b.service c.service", "MemoryCurrent": "7", "y": nil,
		"ExecReload": "{ path=/bin/sh ; argv[]=x\ny=1 ; status=0/0 }",
	} {
		if status[name] != want {
			t.Errorf("%s is %q, want %q", name, status[name], want)
		}
	}
}
