package doccmd_test

import (
	"net/netip"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/mysql"
	"github.com/hrun-dev/hrun/tasks/openrc"
	"github.com/hrun-dev/hrun/tasks/outage"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// serviceUsages returns the examples for services, databases and clusters.
func serviceUsages() map[string]recipes.RoleFunc {
	return map[string]recipes.RoleFunc{
		"cib.Configuration": func(h *recipes.Host) error {
			h.Do(cib.Configuration{
				Primitives: []cib.Primitive{{
					ID: "proxy", Agent: "systemd:haproxy",
				}},
			})
			return nil
		},
		"service.Service service.Action service.DaemonReload": func(h *recipes.Host) error {
			restart := h.Handler("restart shop", service.Action{Name: "shop", State: service.Restarted})
			h.Task(file.Content{Path: "/etc/default/shop", Body: "PORT=8080\n"}).Notify(restart)
			h.Task(service.DaemonReload{})
			h.Task(service.Service{Name: "shop", State: service.Started, Enabled: new(true)})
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
			h.Do(systemd.Timer{
				Name: "report", Command: "/opt/report", OnCalendar: []string{"daily"},
			})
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
	}
}
