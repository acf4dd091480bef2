package doccmd_test

import (
	"fmt"
	"os"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/guard"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// scriptUsages returns the examples for scripts, waits and the rest of a role.
func scriptUsages() map[string]recipes.RoleFunc {
	return map[string]recipes.RoleFunc{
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
		"command.Exec": func(h *recipes.Host) error {
			h.Task(command.Exec{Line: "make install", Directory: "~/src/shop", Creates: "/usr/local/bin/shop"})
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
