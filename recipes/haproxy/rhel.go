package haproxy

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/selinux"
)

// runDirectoryPolicy lets haproxy create its sockets. RHEL 9 and earlier look up /run
// as /var/run, and later versions the other way round.
const runDirectoryPolicy = `(filecon "/run/haproxy(/.*)?" any (system_u object_r haproxy_var_run_t ((s0) (s0))))
(filecon "/var/run/haproxy(/.*)?" any (system_u object_r haproxy_var_run_t ((s0) (s0))))
`

// RHEL is the role that prepares a host of the RHEL family for [Proxy], and does
// nothing on others. Put it before the proxy.
type RHEL struct{}

// On makes SELinux let haproxy use any TCP port and /run/haproxy. It also installs
// the parts of Perl that every Debian host has, with which hrun queries haproxy.
func (RHEL) On(h *recipes.Host) error {
	const anyPort = "haproxy_connect_any"
	h.Do(
		selinux.Optional{Boolean: anyPort, Task: selinux.Boolean{Name: anyPort, On: true}},
		packages.Set{DNF: packages.DNFOptions{Extra: []string{"perl-interpreter", "perl-IO"}}},
		selinux.Optional{Boolean: anyPort, Task: selinux.Module{Name: "hrun_haproxy", CIL: runDirectoryPolicy, Relabel: []string{"/run/haproxy"}}},
	)
	return nil
}
