package instance

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/hosts"
)

var domainName = lazyregexp.New(`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$`)

// CheckDomain rejects an invalid domain. It may be empty.
func CheckDomain(domain string) error {
	if domain != "" && !domainName().MatchString(domain) {
		return fmt.Errorf("domain %q is not a valid domain name", domain)
	}
	return nil
}

// HostsEntry returns a node's line in /etc/hosts, with its fully qualified name
// first. Without a domain, the name that is already there is kept.
func HostsEntry(n inventory.Host, domain string) hosts.Entry {
	e := hosts.Entry{Address: n.Address.Addr(), Names: []string{n.Name}, Exclusive: true, KeepFQDN: domain == ""}
	if domain != "" && !strings.HasSuffix(n.Name, "."+domain) {
		e.Names = []string{n.Name + "." + domain, n.Name}
	}
	return e
}
