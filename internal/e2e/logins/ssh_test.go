//go:build lab && soak

package logins_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
)

func TestSoakBecomeOverSSH(t *testing.T) {
	containers := containertest.Start(t, "box", vm.Parameters{Packages: []string{"opendoas"}})
	containers.Sh("box", `apt-get update -q && apt-get install -qy opendoas && useradd -m app &&
printf '%s\n' root:root-word debian:debian-word app:app-word | chpasswd &&
echo 'export FROM_PROFILE=yes' >>~app/.profile &&
printf '%s\n' 'permit debian as root' 'permit debian as app' 'permit nopass debian as nobody' >/etc/doas.conf`)
	at := func(t *testing.T, b inventory.Become) site {
		s := site{T: t, options: containers.Options()}
		s.options.DialTimeout = time.Minute
		h, _ := containers.Inventory.Host("box")
		h.Connection.Become, h.Connection.TrustNew = b, true
		var err error
		s.inv, err = inventory.New(inventory.Host{Name: h.Name, Connection: h.Connection})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	with := func(t *testing.T, method, user string, password inventory.Password) site {
		return at(t, inventory.Become{Enabled: true, Method: method, User: user, Password: password})
	}
	root := func(t *testing.T) site { return with(t, "su", "", "root-word") }

	t.Run("su", func(t *testing.T) {
		root(t).prints("id -un", "root")
		with(t, "su", "app", "app-word").prints(`id -un; echo "$FROM_PROFILE"`, "app")
		at(t, inventory.Become{Enabled: true, Method: "su", User: "app", Exe: "sudo su", Flags: "-"}).prints(`id -un; echo "$FROM_PROFILE"`, "app yes")
		with(t, "su", "", "").refuses("a password is needed")
		with(t, "su", "", "other").refuses("the password is wrong")
		with(t, "su", "nosuch", "other").refuses("su failed: su: user nosuch does not exist")
	})
	t.Run("doas", func(t *testing.T) {
		s := with(t, "doas", "", "debian-word")
		s.prints(`id -un; true 2>/dev/null </dev/tty || echo alone; cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null | grep -ac 'debian-wor[d]' || :`, "root alone 0")
		s.fails("\ntasks: [{command: sleep 777, timeout: 1}]", "1s")
		s.prints("pgrep -fc 'sleep 77[7]' || :", "0")
		with(t, "doas", "nobody", "").prints("id -un", "nobody")
		with(t, "doas", "nobody", "debian-word").prints("id -un", "nobody")
		with(t, "doas", "", "").refuses("a password is needed")
		with(t, "doas", "", "other").refuses("the password is wrong")
		with(t, "doas", "daemon", "debian-word").refuses("may not do that")
	})
	t.Run("flags", func(t *testing.T) {
		at(t, inventory.Become{}).apply(`
tasks:
- {shell: '[ "$FROM_PROFILE" = yes ]', become: true, become_user: app, become_flags: -i}
- {shell: '[ -z "$FROM_PROFILE" ]', become: true, become_user: app}
- {shell: '[ "$FROM_PROFILE" = yes ]', become: true, become_user: app, become_method: su, become_exe: sudo su -}`)
	})
	t.Run("a timeout ends the script of another user", func(t *testing.T) {
		s := at(t, inventory.Become{})
		s.fails("\ntasks: [{command: sleep 778, timeout: 1, become: true, become_user: nobody}]", "1s")
		s.prints("pgrep -fc 'sleep 77[8]' || :", "0")
	})
	t.Run("accounts through doas", func(t *testing.T) {
		at(t, inventory.Become{Method: "doas", Password: "debian-word"}).accounts(root(t), "debian", "become: true", "become: true, become_user: app", orders...)
	})
	t.Run("accounts through sudo", func(t *testing.T) {
		at(t, inventory.Become{}).accounts(root(t), "debian", "become: true", "become: true, become_user: app", orders...)
	})
	t.Run("accounts through sudo with a password", func(t *testing.T) {
		root(t).prints("rm /etc/sudoers.d/*; echo 'debian ALL=(ALL) ALL' >/etc/sudoers.d/debian", "")
		at(t, inventory.Become{Password: "debian-word"}).accounts(root(t), "debian", "become: true", "become: true, become_user: app", orders...)

		// A handler outlives a refusal of sudo, and root is only needed by the tasks that run.
		const play = `
handlers: [{name: ring, shell: 'echo rung >>/tmp/w/bell'}, {name: unused, command: 'true', become: true}]
tasks:
- {copy: {content: x, dest: /tmp/w/refused}, notify: ring, register: copied}
- {command: 'true', become: true, when: copied is changed}`
		s := at(t, inventory.Become{})
		s.fails(play, "a password is needed")
		s.apply(play)
		s.prints("cat /tmp/w/bell", "rung")

		root(t).prints("echo 'debian ALL=(app) ALL' >/etc/sudoers.d/debian", "")
		at(t, inventory.Become{Password: "debian-word", Flags: "-H -S -n"}).apply("\ntasks: [{shell: '[ $(id -un) = app ]', become: true, become_user: app}]")
	})
}
