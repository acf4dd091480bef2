package doccmd_test

import (
	"net/netip"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/firewalld"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/kernel"
	"github.com/hrun-dev/hrun/tasks/locale"
	"github.com/hrun-dev/hrun/tasks/mount"
	"github.com/hrun-dev/hrun/tasks/network"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/selinux"
	"github.com/hrun-dev/hrun/tasks/sudo"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/timezone"
	"github.com/hrun-dev/hrun/tasks/ufw"
	"github.com/hrun-dev/hrun/tasks/user"
)

// systemUsages returns the examples for accounts, networking and system settings.
func systemUsages() map[string]recipes.RoleFunc {
	return map[string]recipes.RoleFunc{
		"cron.Entry": func(h *recipes.Host) error {
			h.Do(cron.Entry{Name: "backup", User: "app", Schedule: "30 2 * * *", Command: "/opt/app/backup"})
			return nil
		},
		"cron.Job": func(h *recipes.Host) error {
			h.Do(cron.Job{Name: "report", Schedule: "@daily", Command: "/opt/report"})
			return nil
		},
		"firewalld.Setting": func(h *recipes.Host) error {
			h.Do(firewalld.Setting{Kind: firewalld.Service, Values: []string{"https"}})
			return nil
		},
		"firewalld.Zone": func(h *recipes.Host) error {
			h.Do(firewalld.Zone{Name: "backend", Target: "DROP"})
			return nil
		},
		"hostname.Name": func(h *recipes.Host) error {
			h.Do(hostname.Name{Name: h.Name})
			return nil
		},
		"hosts.Entry": func(h *recipes.Host) error {
			h.Do(hosts.Entry{
				Address: netip.MustParseAddr("192.0.2.21"), Names: []string{"db1"},
			})
			return nil
		},
		"kernel.Blacklist": func(h *recipes.Host) error {
			h.Do(kernel.Blacklist{Module: "usb_storage"})
			return nil
		},
		"kernel.Loaded": func(h *recipes.Host) error {
			h.Do(kernel.Loaded{Name: "br_netfilter"})
			return nil
		},
		"kernel.Module": func(h *recipes.Host) error {
			h.Do(kernel.Module{Name: "br_netfilter"})
			return nil
		},
		"kernel.Options": func(h *recipes.Host) error {
			h.Do(kernel.Options{Module: "nf_conntrack", Values: []string{"hashsize=16384"}})
			return nil
		},
		"locale.Generated locale.System": func(h *recipes.Host) error {
			h.Do(
				locale.Generated{Names: []string{"de_DE.UTF-8"}},
				locale.System{Lang: "de_DE.UTF-8"},
			)
			return nil
		},
		"mount.Mount": func(h *recipes.Host) error {
			h.Do(mount.Mount{
				Source: "LABEL=data", Path: "/srv/data",
				Type: "ext4", Options: []string{"noatime"},
			})
			return nil
		},
		"network.Address": func(h *recipes.Host) error {
			h.Do(network.Address{
				Device: "eth0", Prefix: netip.MustParsePrefix("192.0.2.20/24"),
			})
			return nil
		},
		"network.Route": func(h *recipes.Host) error {
			h.Do(network.Route{
				To:  netip.MustParsePrefix("198.51.100.0/24"),
				Via: netip.MustParseAddr("192.0.2.1"),
			})
			return nil
		},
		"nftables.Table": func(h *recipes.Host) error {
			h.Do(nftables.Table{Name: "filter", Persistent: true, Rules: `chain input {
  type filter hook input priority filter; policy drop;
  ct state established,related accept
  tcp dport { 22, 443 } accept
}`})
			return nil
		},
		"openssh.Authorization": func(h *recipes.Host) error {
			h.Do(openssh.Authorization{User: "anna", Keys: "https://example.com/anna.keys"})
			return nil
		},
		"openssh.AuthorizedKeys": func(h *recipes.Host) error {
			var keys []string
			if err := h.Decode("deploy_keys", &keys); err != nil {
				return err
			}
			h.Do(openssh.AuthorizedKeys{User: "deploy", Keys: keys, Exclusive: true})
			return nil
		},
		"openssh.KnownHost": func(h *recipes.Host) error {
			var keys []string
			if err := h.Decode("git_host_keys", &keys); err != nil {
				return err
			}
			h.Do(openssh.KnownHost{Names: []string{"git.example.org"}, Keys: keys})
			return nil
		},
		"openssl.Certificate openssl.PrivateKey": func(h *recipes.Host) error {
			const key = "/etc/ssl/private/shop.key"
			h.Do(
				openssl.PrivateKey{Path: key},
				openssl.Certificate{
					Path: "/etc/ssl/shop.crt", Key: key,
					Names: []string{"shop.example.org"}, Days: 90, RenewDays: 30,
				},
			)
			return nil
		},
		"reboot.Now": func(h *recipes.Host) error {
			h.DoThen(kernel.Blacklist{Module: "nouveau"}, h.Handler("reboot", reboot.Now{}))
			return nil
		},
		"selinux.Boolean": func(h *recipes.Host) error {
			h.Do(selinux.Boolean{Name: "httpd_can_network_connect", On: true})
			return nil
		},
		"selinux.Label": func(h *recipes.Host) error {
			h.Do(selinux.Label{Path: "/srv/www", Type: "httpd_sys_content_t"})
			return nil
		},
		"selinux.Module": func(h *recipes.Host) error {
			h.Do(selinux.Module{
				Name: "shop", CIL: "(allow httpd_t var_t (file (getattr open read)))",
			})
			return nil
		},
		"selinux.Optional": func(h *recipes.Host) error {
			h.Do(selinux.Optional{
				Boolean: "haproxy_connect_any",
				Task:    selinux.Boolean{Name: "haproxy_connect_any", On: true},
			})
			return nil
		},
		"selinux.Port": func(h *recipes.Host) error {
			h.Do(selinux.Port{Port: 8081, Type: "http_port_t"})
			return nil
		},
		"sudo.Rules": func(h *recipes.Host) error {
			h.Do(sudo.Rules{Name: "deploy", Rules: []sudo.Rule{{
				Who: "deploy", NoPassword: true,
				Commands: []string{"/usr/bin/systemctl reload haproxy"},
			}}})
			return nil
		},
		"sysctl.Entry": func(h *recipes.Host) error {
			h.Do(sysctl.Entry{Key: "net.ipv4.ip_forward", Value: "1"})
			return nil
		},
		"sysctl.Value": func(h *recipes.Host) error {
			h.Do(sysctl.Value{Key: "net.ipv4.ip_forward", Value: "1"})
			return nil
		},
		"timezone.Zone": func(h *recipes.Host) error {
			h.Do(timezone.Zone{Name: "Europe/Berlin"})
			return nil
		},
		"ufw.Firewall ufw.Rule": func(h *recipes.Host) error {
			h.Do(
				ufw.Rule{Action: ufw.Limit, Port: "22", Protocol: "tcp"},
				ufw.Firewall{Enabled: new(true), Incoming: ufw.Reject},
			)
			return nil
		},
		"user.Account": func(h *recipes.Host) error {
			h.Do(user.Account{Name: "anna", Groups: user.In("sudo"), Shell: new("/bin/bash"), KeyType: "ed25519"})
			return nil
		},
		"user.Group": func(h *recipes.Host) error {
			h.Do(user.Group{Name: "ops", GID: 2000})
			return nil
		},
		"user.User": func(h *recipes.Host) error {
			h.Do(user.User{
				Name: "deploy", Groups: user.In("www-data"),
				Shell: "/bin/bash", CreateHome: true,
			})
			return nil
		},
	}
}
