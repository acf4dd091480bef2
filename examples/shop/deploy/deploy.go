// Package deploy runs the shop behind nginx, with PostgreSQL, on Debian 12.
package deploy

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/ship"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Recipe needs the groups db and web, whose hosts have an hrun_address.
type Recipe struct {
	Domain  string `hrun:"required"` // the name in the certificate
	Release string // an earlier release to go back to; default: the source as it is
}

// Build sets up the servers, and then ships the shop to one host at a time.
func (r Recipe) Build(p *recipes.Play) error {
	const address = "127.0.0.1:8080"
	db := recipes.Must(p.Inventory.Group("db"))[0].Address
	password := p.Password("shop-db")
	rules := recipes.Must(files.RenderFile(p.Path("firewall.nft"), db.Masked()))
	site := recipes.Must(files.RenderFile(p.Path("nginx.conf"), map[string]string{"Domain": r.Domain, "Shop": address}))
	return errors.Join(
		p.On("db:web", firewall{rules}),
		p.On("db", database{password}),
		p.On("web", proxy{r.Domain, site}),
		p.On("web", ship.Service{
			Name:              "shop",
			Package:           p.Path("../cmd/shop"),
			Release:           r.Release,
			Environment:       map[string]string{"LISTEN": address, "PGHOST": db.Addr().String()},
			SecretEnvironment: map[string]sh.Secret{"PGPASSWORD": password},
			Health:            condition.HTTP{URL: "http://" + address + "/health"},
		}))
}

type firewall struct{ rules string }

func (f firewall) On(h *recipes.Host) error {
	h.Do(packages.Set{Names: []string{"nftables"}}, nftables.Table{Name: "shop", Rules: f.rules, Persistent: true})
	return nil
}

type database struct{ password sh.Secret }

func (d database) On(h *recipes.Host) error {
	const conf = "/etc/postgresql/15/main/"
	const unit = "postgresql@15-main" // the unit postgresql is active even while the server is down
	const dump = "/var/backups/shop/shop.dump"
	restart := h.Handler("restart postgresql", systemd.Restart(unit))
	h.Do(packages.Set{Names: []string{"postgresql"}})
	h.DoThen(file.Content{Path: conf + "conf.d/shop.conf", Body: "listen_addresses = '*'\n"}, restart)
	h.DoThen(file.Line{Path: conf + "pg_hba.conf", Line: "host shop shop samenet scram-sha-256"}, restart)
	h.Flush() // restart before the role, which would fail if a bad setting has stopped the server
	h.Do(systemd.Running(unit),
		postgresql.Role{Name: "shop", Password: d.password},
		postgresql.Database{Name: "shop", Owner: "shop"},
		file.Directory{Path: "/var/backups/shop", Owner: "postgres:postgres", Mode: 0o700},
		// pg_dump empties its file first, so it must not write to the last good backup.
		systemd.Timer{Name: "shop-backup", User: "postgres", OnCalendar: []string{"daily"},
			Command: fmt.Sprintf("/bin/sh -c 'pg_dump -Fc -f %[1]s.new shop && mv %[1]s.new %[1]s'", dump)})
	return nil
}

type proxy struct{ domain, site string }

func (p proxy) On(h *recipes.Host) error {
	const key = "/etc/ssl/private/shop.key"
	reload := h.Handler("reload nginx", systemd.Reload("nginx"))
	h.Do(packages.Set{Names: []string{"curl", "nginx-light", "openssl", "postgresql-client"}}, openssl.PrivateKey{Path: key})
	h.DoThen(openssl.Certificate{Path: "/etc/ssl/certs/shop.pem", Key: key, Names: []string{p.domain}}, reload)
	h.DoThen(file.Content{Path: "/etc/nginx/conf.d/shop.conf", Body: p.site}, reload)
	h.Do(systemd.Running("nginx"))
	return nil
}
