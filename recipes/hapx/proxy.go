package hapx

import (
	"github.com/hrun-dev/hrun/recipes/haproxy"
)

func (r Recipe) proxy() haproxy.Proxy {
	proxy := r.Proxy
	proxy.ManagedBy, proxy.Backup = haproxy.Pacemaker, true
	if r.Pacemaker.Proxy.Agent == systemdAgent {
		proxy.ManagedBy = haproxy.PacemakerUnit
	}
	return proxy
}
