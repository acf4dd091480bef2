//go:build lab && soak

package lockout_test

import (
	"testing"
)

func TestSoakLockouts(t *testing.T) {
	s := start(t)
	const reboot = "\n- reboot: {}"
	t.Run("slow task", func(t *testing.T) {
		s.keeps(t, "\n- command: sleep 30\n- meta: reset_connection\n- command: 'true'", "")
	})
	t.Run("reboot", func(t *testing.T) { s.keeps(t, reboot+"\n- command: 'true'", "") })
	t.Run("reboot by a command", func(t *testing.T) {
		s.keeps(t, "\n- command: systemd-run --on-active=1 --timer-property=AccuracySec=1ms systemctl reboot\n- wait_for_connection: {delay: 10}", "")
	})
	t.Run("locked out by a reboot", func(t *testing.T) {
		s.undoes(t, wrongGroup+"\n- reboot: {reboot_timeout: 30}", restartSSH)
	})
	t.Run("restarted by a command", func(t *testing.T) { s.undoes(t, wrongGroup, "{name: apply, command: systemctl restart ssh}") })
	t.Run("sshd does not start", func(t *testing.T) {
		s.undoes(t, "\n- {copy: {dest: /etc/ssh/sshd_config.d/bad.conf, content: Nonsense}, notify: apply}", restartSSH)
	})
	t.Run("loaded by a command", func(t *testing.T) { s.undoes(t, dropPort22, "{name: apply, command: nft -f /etc/nftables.conf}") })
	t.Run("iptables", func(t *testing.T) {
		s.Sh("box", "apt-get install -qy iptables && iptables -A INPUT -p tcp --dport 7 -j DROP && iptables-save >/tmp/rules && iptables-restore /tmp/rules")
		s.undoes(t, "\n- command: iptables -A INPUT -p tcp --dport 22 --syn -j REJECT", "")
	})
	t.Run("cached password", func(t *testing.T) {
		s.Sh("box", `echo debian:word | chpasswd && printf '%s\n' 'Defaults timestamp_type=global' 'debian ALL=PASSWD: /bin/true' >/etc/sudoers.d/cache &&
echo word | runuser -u debian -- sudo -S /bin/true && runuser -u debian -- sudo -n /bin/true`)
		s.undoes(t, "\n- copy: {dest: /etc/sudoers.d/zz, content: \"debian ALL=(ALL) ALL\\n\", mode: '440'}", "")
	})
	t.Run("two accounts", func(t *testing.T) {
		s.undoes(t, "\n- {copy: {dest: /tmp/own, content: x}, vars: {ansible_become: false}}"+brokenSudoers, "")
		s.Sh("box", "! [ -e /tmp/own ]")
	})
	t.Run("another user", func(t *testing.T) { // last, since the inventory's user stays locked out
		s.Sh("box", `useradd -m -p '*' deploy && echo 'deploy ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/deploy`)
		err := s.apply(t, `
- {copy: {dest: /tmp/own, content: x}, vars: {ansible_become: false}}
- {copy: {dest: /etc/ssh/sshd_config.d/10-users.conf, content: "DenyUsers debian\nAllowUsers deploy\n"}, notify: apply}
- meta: flush_handlers
- set_fact: {ansible_user: deploy}
- wait_for_connection: {timeout: 20}`, restartSSH)
		if err != nil {
			t.Error(err)
		}
	})
}
