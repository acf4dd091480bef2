package doccmd_test

import (
	"os"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/alternatives"
	"github.com/hrun-dev/hrun/tasks/apt"
	"github.com/hrun-dev/hrun/tasks/debconf"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/pip"
	"github.com/hrun-dev/hrun/tasks/reboot"
	"github.com/hrun-dev/hrun/tasks/repository"
)

// packageUsages returns the examples for packages and repositories.
func packageUsages() map[string]recipes.RoleFunc {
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
		"apt.TrustedKey": func(h *recipes.Host) error {
			h.Do(apt.TrustedKey{From: "https://example.com/signing.asc", Keyring: "/etc/apt/keyrings/example.gpg"})
			return nil
		},
		"apt.Entry": func(h *recipes.Host) error {
			h.Do(apt.Entry{Line: "deb https://deb.debian.org/debian bookworm-backports main", File: "backports"})
			return nil
		},
		"packages.Request packages.Refresh": func(h *recipes.Host) error {
			h.Task(packages.Refresh{Manager: packages.APT, CacheAge: time.Hour})
			h.Task(packages.Request{Names: []string{"mail-transport-agent", "php8.2-*"}, State: packages.Absent})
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
	}
}
