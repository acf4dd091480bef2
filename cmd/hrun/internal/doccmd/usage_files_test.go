package doccmd_test

import (
	"os"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// fileUsages returns the examples for files, archives and checkouts.
func fileUsages() map[string]recipes.RoleFunc {
	return map[string]recipes.RoleFunc{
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
		"git.Checkout": func(h *recipes.Host) error {
			h.Do(git.Checkout{
				URL: "https://git.example.org/shop.git", Version: "v1.2",
				Path: "/srv/shop", User: "shop",
			})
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
	}
}
