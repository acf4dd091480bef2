package doccmd_test

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/alternatives"
	"github.com/hrun-dev/hrun/tasks/apt"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/debconf"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/firewalld"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/guard"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/kernel"
	"github.com/hrun-dev/hrun/tasks/locale"
	"github.com/hrun-dev/hrun/tasks/mount"
	"github.com/hrun-dev/hrun/tasks/mysql"
	"github.com/hrun-dev/hrun/tasks/network"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/openrc"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/outage"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/pip"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/repository"
	"github.com/hrun-dev/hrun/tasks/selinux"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/sudo"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/timezone"
	"github.com/hrun-dev/hrun/tasks/ufw"
	"github.com/hrun-dev/hrun/tasks/user"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// usages returns the examples of "hrun doc", by the names that they are for. "go tool mage docs"
// copies the body of each function, without its last line.
func usages() map[string]recipes.RoleFunc {
	return map[string]recipes.RoleFunc{
		"alternatives.Choice": func(h *recipes.Host) error {
			h.Do(alternatives.Choice{Name: "editor", Path: "/usr/bin/vim.basic"})
			return nil
		},
		"apt.Pin": func(h *recipes.Host) error {
			h.Do(apt.Pin{
				Name: "backports", Packages: []string{"haproxy"},
				Pin: "release n=bookworm-backports", Priority: 990,
			})
			return nil
		},
		"apt.Source": func(h *recipes.Host) error {
			h.Do(apt.Source{
				Name: "backports", URIs: []string{"https://deb.debian.org/debian"},
				Suites: []string{"bookworm-backports"}, Components: []string{"main"},
				Keyring: "/usr/share/keyrings/debian-archive-keyring.gpg",
			})
			return nil
		},
		"archive.Extracted file.Download": func(h *recipes.Host) error {
			const cache = "/var/cache/app-1.2.tar.gz"
			h.Do(
				file.Download{
					Path:   cache,
					URL:    "https://example.org/releases/app-1.2.tar.gz",
					SHA256: "a8076d3d28d21e02012b20eaf7dbf75409a6277134439025f282e368e3305abf",
				},
				archive.Extracted{Source: cache, Into: "/opt/app-1.2", Strip: 1},
			)
			return nil
		},
		"apt.TrustedKey": func(h *recipes.Host) error {
			h.Do(apt.TrustedKey{From: "https://example.com/signing.asc", Keyring: "/etc/apt/keyrings/example.gpg"})
			return nil
		},
		"cib.Configuration": func(h *recipes.Host) error {
			h.Do(cib.Configuration{
				Primitives: []cib.Primitive{{
					ID: "proxy", Agent: "systemd:haproxy",
				}},
			})
			return nil
		},
		"command.Action": func(h *recipes.Host) error {
			postmap := h.Handler("postmap", command.Action{
				Script: sh.Cmd("postmap", "/etc/postfix/transport"),
			})
			h.DoThen(file.Content{Path: "/etc/postfix/transport", Body: "* smtp:\n"}, postmap)
			return nil
		},
		"command.Command": func(h *recipes.Host) error {
			h.Do(command.Command{
				Name:    "generate DH parameters",
				Script:  sh.Cmd("openssl", "dhparam", "-out", "/etc/ssl/dh.pem", "2048"),
				Creates: "/etc/ssl/dh.pem",
			})
			return nil
		},
		"command.Read recipes.Step recipes.Result": func(h *recipes.Host) error {
			version := h.Task(command.Read{Name: "version", Script: "app --version"})
			h.After(version, func(h *recipes.Host, r recipes.Result) error {
				h.Do(file.Content{Path: "/etc/app-version", Body: r.Stdout})
				return nil
			})
			return nil
		},
		"apt.Entry": func(h *recipes.Host) error {
			h.Do(apt.Entry{Line: "deb https://deb.debian.org/debian bookworm-backports main", File: "backports"})
			return nil
		},
		"command.Exec": func(h *recipes.Host) error {
			h.Task(command.Exec{Line: "make install", Directory: "~/src/shop", Creates: "/usr/local/bin/shop"})
			return nil
		},
		"packages.Request packages.Refresh": func(h *recipes.Host) error {
			h.Task(packages.Refresh{Manager: packages.APT, CacheAge: time.Hour})
			h.Task(packages.Request{Names: []string{"mail-transport-agent", "php8.2-*"}, State: packages.Absent})
			return nil
		},
		"service.Service service.Action service.DaemonReload": func(h *recipes.Host) error {
			restart := h.Handler("restart shop", service.Action{Name: "shop", State: service.Restarted})
			h.Task(file.Content{Path: "/etc/default/shop", Body: "PORT=8080\n"}).Notify(restart)
			h.Task(service.DaemonReload{})
			h.Task(service.Service{Name: "shop", State: service.Started, Enabled: new(true)})
			return nil
		},
		"command.Run": func(h *recipes.Host) error {
			h.Task(command.Run{
				Name: "migrate", Script: sh.Cmd("./manage", "migrate"),
				User: "shop", Directory: "/srv/shop",
			})
			return nil
		},
		"condition.Listening expect.That": func(h *recipes.Host) error {
			h.Do(expect.That{Condition: condition.Listening{Port: 443}})
			return nil
		},
		"cron.Entry": func(h *recipes.Host) error {
			h.Do(cron.Entry{Name: "backup", User: "app", Schedule: "30 2 * * *", Command: "/opt/app/backup"})
			return nil
		},
		"cron.Job": func(h *recipes.Host) error {
			h.Do(cron.Job{Name: "report", Schedule: "@daily", Command: "/opt/report"})
			return nil
		},
		"debconf.Answers": func(h *recipes.Host) error {
			h.Do(
				debconf.Answers{Package: "postfix", Answers: []debconf.Answer{
					{Question: "postfix/relayhost", Value: "mail.example.org"},
				}},
				packages.Set{Names: []string{"postfix"}},
			)
			return nil
		},
		"debconf.Selection": func(h *recipes.Host) error {
			h.Do(debconf.Selection{
				Package: "postfix", Question: "postfix/mailname", Type: "string", Value: "example.com",
			})
			return nil
		},
		"file.Absent": func(h *recipes.Host) error {
			h.Do(file.Absent{Path: "/etc/nginx/sites-enabled/default"})
			return nil
		},
		"file.Attributes": func(h *recipes.Host) error {
			h.Do(file.Attributes{Path: "/etc/crontab", Mode: 0o600, Owner: "root:root"})
			return nil
		},
		"file.Block": func(h *recipes.Host) error {
			h.Do(file.Block{
				Path: "/etc/profile", Name: "proxy",
				Body: "export http_proxy=http://proxy.example.org:3128\n",
			})
			return nil
		},
		"file.Content": func(h *recipes.Host) error {
			h.Do(file.Content{Path: "/etc/motd", Body: "Welcome to " + h.Name + ".\n"})
			return nil
		},
		"file.Directory": func(h *recipes.Host) error {
			h.Do(file.Directory{Path: "/srv/shop", Mode: 0o750, Owner: "shop:shop"})
			return nil
		},
		"file.EditBlock": func(h *recipes.Host) error {
			h.Do(file.EditBlock{Path: "/etc/hosts", Marker: "# {mark} shop", Body: "192.0.2.7 db"})
			return nil
		},
		"file.EditINI": func(h *recipes.Host) error {
			h.Do(file.EditINI{Path: "/etc/shop.ini", Section: "web", Option: "port", Value: "8080", Create: true})
			return nil
		},
		"file.EditLine": func(h *recipes.Host) error {
			h.Do(file.EditLine{Path: "/etc/login.defs", Match: `^UMASK\s`, Line: "UMASK 027"})
			return nil
		},
		"file.EditText": func(h *recipes.Host) error {
			h.Do(file.EditText{Path: "/etc/fstab", Match: `^(?!#)(.*\sswap\s)`, With: `#\1`})
			return nil
		},
		"file.Line systemd.Reload": func(h *recipes.Host) error {
			reload := h.Handler("reload ssh", systemd.Reload("ssh"))
			h.DoThen(file.Line{
				Path: "/etc/ssh/sshd_config",
				Line: "PermitRootLogin no", Match: "^#?PermitRootLogin ",
			}, reload)
			return nil
		},
		"file.FromURL": func(h *recipes.Host) error {
			h.Do(file.FromURL{Path: "/usr/local/bin/tool", URL: "https://example.com/tool", Mode: 0o755})
			return nil
		},
		"file.Link": func(h *recipes.Host) error {
			h.Do(file.Link{Path: "/srv/shop/current", Target: "releases/1.2"})
			return nil
		},
		"file.Permissions": func(h *recipes.Host) error {
			h.Do(file.Permissions{Path: "/srv/www", Symbolic: "u=rwX,go=rX", Owner: "www-data:www-data", Recursive: true})
			return nil
		},
		"file.Replace": func(h *recipes.Host) error {
			h.Do(file.Replace{Path: "/etc/fstab", Match: `(?m)^/swapfile `, With: "#$0"})
			return nil
		},
		"file.Secret": func(h *recipes.Host) error {
			var key sh.Secret
			if err := h.Decode("api_key", &key); err != nil {
				return err
			}
			h.Do(file.Secret{Path: "/etc/shop/api.key", Body: key, Owner: "shop:shop"})
			return nil
		},
		"file.Settings systemd.Restart": func(h *recipes.Host) error {
			restart := h.Handler("restart journald", systemd.Restart("systemd-journald"))
			h.DoThen(file.Settings{
				Path:     "/etc/systemd/journald.conf",
				Settings: []file.Setting{{Section: "Journal", Key: "SystemMaxUse", Value: "1G"}},
			}, restart)
			return nil
		},
		"file.Stat": func(h *recipes.Host) error {
			h.After(h.Task(file.Stat{Path: "/etc/resolv.conf"}), func(h *recipes.Host, r recipes.Result) error {
				if r.Stdout == "file" {
					h.Do(file.Attributes{Path: "/etc/resolv.conf", Mode: 0o644})
				}
				return nil
			})
			return nil
		},
		"file.Tree": func(h *recipes.Host) error {
			entries, err := file.Entries(os.DirFS("site"))
			if err != nil {
				return err
			}
			h.Do(file.Tree{Path: "/srv/www", Entries: entries, Purge: true})
			return nil
		},
		"file.Upload": func(h *recipes.Host) error {
			source, err := file.Local("bin/shop")
			if err != nil {
				return err
			}
			h.Do(file.Upload{Path: "/usr/local/bin/shop", Source: source, Mode: 0o755})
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
		"git.Checkout": func(h *recipes.Host) error {
			h.Do(git.Checkout{
				URL: "https://git.example.org/shop.git", Version: "v1.2",
				Path: "/srv/shop", User: "shop",
			})
			return nil
		},
		"guard.Guarded guard.Undone": func(h *recipes.Host) error {
			standby := guard.Guard{
				Name: "standby", Undo: "crm_standby --delete --lifetime=reboot",
			}
			h.Do(guard.Guarded{
				Guard: standby, Title: "standby",
				Do: "crm_standby --update=on --lifetime=reboot",
			})
			// In a later stage:
			h.Do(guard.Undone{Name: "standby"})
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
		"mysql.Database": func(h *recipes.Host) error {
			h.Do(mysql.Database{Name: "shop", CharacterSet: "utf8mb4"})
			return nil
		},
		"mysql.User": func(h *recipes.Host) error {
			var password sh.Secret
			if err := h.Decode("db_password", &password); err != nil {
				return err
			}
			h.Do(mysql.User{
				Name: "shop", Host: "192.0.2.%", Password: password,
				Grants: map[string][]string{"shop.*": {"SELECT", "INSERT"}},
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
			h.Do(nftables.Table{Name: "filter", Rules: `chain input {
  type filter hook input priority filter; policy drop;
  ct state established,related accept
  tcp dport { 22, 443 } accept
}`})
			return nil
		},
		"openrc.Off": func(h *recipes.Host) error {
			h.Do(openrc.Off("nginx"))
			return nil
		},
		"openrc.Reload": func(h *recipes.Host) error {
			reload := h.Handler("reload nginx", openrc.Reload("nginx"))
			h.DoThen(file.Absent{Path: "/etc/nginx/http.d/default.conf"}, reload)
			return nil
		},
		"openrc.Restart": func(h *recipes.Host) error {
			restart := h.Handler("restart nginx", openrc.Restart("nginx"))
			h.DoThen(packages.Set{Latest: []string{"nginx"}}, restart)
			return nil
		},
		"openrc.Running": func(h *recipes.Host) error {
			h.Do(openrc.Running("nginx"))
			return nil
		},
		"openrc.Service": func(h *recipes.Host) error {
			h.Do(openrc.Service{Name: "nginx", State: openrc.Started, Boot: openrc.Enabled})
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
		"outage.Answered outage.Asking": func(h *recipes.Host) error {
			request := outage.Request{URL: "http://192.0.2.10/"}
			asking := outage.Asking{Name: "web-asking", Request: request}
			h.Do(asking)
			// In a stage after the failover:
			h.Do(outage.Answered{Asking: asking, After: "the failover"})
			return nil
		},
		"outage.Holding": func(h *recipes.Host) error {
			h.Do(outage.Holding{Name: "vip", Address: netip.MustParseAddr("192.0.2.10")})
			return nil
		},
		"packages.Available": func(h *recipes.Host) error {
			h.Do(packages.Available{Set: packages.Set{Names: []string{"haproxy"}}})
			return nil
		},
		"packages.Lists": func(h *recipes.Host) error {
			h.Do(packages.Lists{CacheAge: time.Hour})
			return nil
		},
		"packages.Set": func(h *recipes.Host) error {
			h.Do(packages.Set{Names: []string{"nginx", "htop"}, Absent: []string{"telnet"}})
			return nil
		},
		"packages.Upgraded reboot.Host": func(h *recipes.Host) error {
			h.Do(packages.Upgraded{Autoremove: true}, reboot.Host{})
			return nil
		},
		"pip.Packages": func(h *recipes.Host) error {
			h.Do(pip.Packages{Names: []string{"flask>=3"}, Virtualenv: "/srv/shop/venv"})
			return nil
		},
		"postgresql.Database postgresql.Role": func(h *recipes.Host) error {
			var password sh.Secret
			if err := h.Decode("db_password", &password); err != nil {
				return err
			}
			h.Do(
				postgresql.Role{Name: "shop", Password: password},
				postgresql.Database{Name: "shop", Owner: "shop", Encoding: "UTF8"},
			)
			return nil
		},
		"postgresql.Grant": func(h *recipes.Host) error {
			h.Do(postgresql.Grant{
				Database: "shop", Roles: []string{"reports"},
				Privileges: []string{"SELECT"}, Objects: []string{"orders"},
			})
			return nil
		},
		"postgresql.Statement": func(h *recipes.Host) error {
			h.Do(postgresql.Statement{
				Name: "extension pg_trgm", Database: "shop",
				SQL:    "CREATE EXTENSION pg_trgm",
				Unless: "EXISTS (SELECT FROM pg_extension WHERE extname = 'pg_trgm')",
			})
			return nil
		},
		"reboot.Now": func(h *recipes.Host) error {
			h.DoThen(kernel.Blacklist{Module: "nouveau"}, h.Handler("reboot", reboot.Now{}))
			return nil
		},
		"repository.APK": func(h *recipes.Host) error {
			h.Do(repository.APK{URL: "https://apk.example.org/edge/main", Tag: "edge"})
			return nil
		},
		"repository.APKKey": func(h *recipes.Host) error {
			key, err := os.ReadFile("toys.rsa.pub")
			if err != nil {
				return err
			}
			h.Do(repository.APKKey{Name: "toys.rsa.pub", Key: string(key)})
			return nil
		},
		"repository.Entry": func(h *recipes.Host) error {
			h.Do(repository.Entry{ID: "example", Options: map[string]string{
				"name": "Example", "baseurl": "https://example.com/rpm", "gpgcheck": "true",
			}})
			return nil
		},
		"repository.Module": func(h *recipes.Host) error {
			h.Do(repository.Module{Name: "postgresql", Stream: "16"})
			return nil
		},
		"repository.RPM repository.RPMKey": func(h *recipes.Host) error {
			key, err := os.ReadFile("toys.asc")
			if err != nil {
				return err
			}
			h.Do(
				repository.RPMKey{Key: string(key)},
				repository.RPM{Name: "toys", URL: "https://rpm.example.org/el$releasever"},
			)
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
		"systemd.Current": func(h *recipes.Host) error {
			h.Do(systemd.Current{Unit: "nginx", Files: []string{"/etc/nginx"}, Reload: true})
			return nil
		},
		"systemd.DaemonReload": func(h *recipes.Host) error {
			reload := h.Handler("reload systemd", systemd.DaemonReload{})
			h.DoThen(file.Line{Path: "/etc/fstab", Line: "tmpfs /tmp tmpfs defaults"}, reload)
			return nil
		},
		"systemd.DefaultTarget": func(h *recipes.Host) error {
			h.Do(systemd.DefaultTarget("multi-user.target"))
			return nil
		},
		"systemd.DropIn": func(h *recipes.Host) error {
			h.DoThen(systemd.DropIn{
				Unit: "haproxy.service", Name: "limits",
				Body: "[Service]\nLimitNOFILE=65536\n",
			}, h.Handler("restart haproxy", systemd.Restart("haproxy")))
			return nil
		},
		"systemd.Off": func(h *recipes.Host) error {
			h.Do(systemd.Off("cups"))
			return nil
		},
		"systemd.Running": func(h *recipes.Host) error {
			h.Do(packages.Set{Names: []string{"nginx"}}, systemd.Running("nginx"))
			return nil
		},
		"systemd.Timer": func(h *recipes.Host) error {
			timer, err := systemd.Timer{
				Name: "report", Command: "/opt/report", OnCalendar: []string{"daily"},
			}.Tasks()
			if err != nil {
				return err
			}
			h.Do(timer...)
			return nil
		},
		"systemd.Unit": func(h *recipes.Host) error {
			h.Do(systemd.Unit{Name: "cups", Mask: systemd.Masked})
			return nil
		},
		"systemd.UnitFile": func(h *recipes.Host) error {
			h.DoThen(systemd.UnitFile{
				Name: "shop.service",
				Body: "[Service]\nExecStart=/usr/local/bin/shop\n",
			}, h.Handler("restart shop", systemd.Restart("shop")))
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
		"wait.For": func(h *recipes.Host) error {
			h.Do(wait.For(condition.Listening{Port: 5432}, time.Minute))
			return nil
		},
		"wait.Until": func(h *recipes.Host) error {
			h.Do(wait.Until{
				Name: "the database answers", Holds: "pg_isready", Within: time.Minute,
			})
			return nil
		},
		"recipes.Host": func(h *recipes.Host) error {
			port := 80
			if err := h.Decode("http_port", &port); err != nil {
				return err
			}
			reload := h.Handler("reload nginx", systemd.Reload("nginx"))
			h.Do(packages.Set{Names: []string{"nginx"}})
			h.DoThen(file.Content{
				Path: "/etc/nginx/conf.d/shop.conf",
				Body: fmt.Sprintf("server { listen %d; }\n", port),
			}, reload)
			h.Do(systemd.Running("nginx"))
			return nil
		},
		"files.RenderFile": func(h *recipes.Host) error {
			// motd.tmpl has: Welcome to {{.Host | upper}}.
			body, err := files.RenderFile("motd.tmpl", struct{ Host string }{h.Name})
			if err != nil {
				return err
			}
			h.Do(file.Content{Path: "/etc/motd", Body: body})
			return nil
		},
		"vars.Bind vars.Render": func(h *recipes.Host) error {
			shop := struct {
				vars.Flat `prefix:"shop_"`

				Workers int // shop_workers
			}{Workers: 2}
			if err := vars.Bind(h, &shop); err != nil {
				return err
			}
			body := vars.Render(h, os.DirFS("roles/shop"), "shop.ini.j2", &shop)
			h.Do(file.Content{Path: "/etc/shop.ini", Body: body})
			return nil
		},
		"facts.CPUs": func(h *recipes.Host) error {
			cpus, known := facts.CPUs().Of(h)
			if !known {
				return nil // the role is called again with the fact
			}
			h.Do(file.Content{Path: "/etc/shop/workers", Body: fmt.Sprintln(2 * cpus)})
			return nil
		},
	}
}

type onWeb struct{ role recipes.Role }

func (r onWeb) Build(p *recipes.Play) error { return p.On("web", r.role) }

func TestUsagesBuild(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../../tasks/repository/testdata")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	for _, name := range []string{"bin/shop", "site/index.html", "motd.tmpl", "roles/shop/templates/shop.ini.j2"} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte("text\n"), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	inv := recipestest.Inventory(t, `
web:
  hosts: {web1: }
  vars:
    api_key: correct horse
    db_password: battery staple
    deploy_keys: &keys [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA]
    git_host_keys: *keys
`)
	known := recipes.Facts{"web1": {facts.CPUs().Name: "2\n"}}
	for names, role := range usages() {
		t.Run(names, func(t *testing.T) {
			play := recipestest.BuildKnowing(t, known, inv, onWeb{role})
			if len(play.Stages[0].Hosts[0].Work) == 0 {
				t.Error("it adds no task")
			}
		})
	}
}
