package cloudinit_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestConfigIsRefused(t *testing.T) {
	key := hostKey()
	key.Public = ""
	for want, c := range map[string]cloudinit.Config{
		`invalid mode "yes" for /etc/hosts`:         {EtcHosts: "yes"},
		"a user has no name":                        {Users: []cloudinit.User{{}}},
		"user a: the uid -1 is negative":            {Users: []cloudinit.User{{Name: "a", UID: -1}}},
		`unsupported host key type "dsa"`:           {HostKeys: []cloudinit.HostKey{{Type: "dsa"}}},
		"needs both Private and Public":             {HostKeys: []cloudinit.HostKey{key}},
		`"a" is not the absolute path of a file`:    {WriteFiles: []cloudinit.File{{Path: "a"}}},
		`"/a/" is not the absolute path`:            {WriteFiles: []cloudinit.File{{Path: "/a/"}}},
		`the mode "0o600" is not octal`:             {WriteFiles: []cloudinit.File{{Path: "/a", Mode: "0o600"}}},
		"has both Content and Secret; set only one": {WriteFiles: []cloudinit.File{{Path: "/a", Content: "a", Secret: sh.NewSecret("b")}}},
		"a package has no name":                     {Packages: []string{""}},
		"the delay 30s is not in whole minutes":     {PowerState: cloudinit.PowerState{Mode: "halt", Delay: 30 * time.Second}},
		"the timeout -1s is not in whole seconds":   {PowerState: cloudinit.PowerState{Mode: "halt", Timeout: -time.Second}},
		`"sleep"; use reboot, poweroff or hal`:      {PowerState: cloudinit.PowerState{Mode: "sleep"}},
	} {
		if _, err := c.Text(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error is %v, want one with %q", err, want)
		}
	}
}
