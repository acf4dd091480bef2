package lockout

import (
	"os/exec"
	"strings"
	"testing"
)

// The scripts work on a copy of /etc, and find none of the host's tools for accounts.
func TestAccountFieldsAreRestored(t *testing.T) {
	const noTools = "for tool in usermod useradd chage chpasswd gpasswd groupadd addgroup delgroup; do eval \"$tool() { false; }\"; done\nrestorecon() { :; }\n"
	for name, c := range map[string]struct{ marks, before, now, want string }{
		"lock":                     {"", "old:5:0:99:7:::", "!old:5:0:99:7:::", "old:5:0:99:7:::"},
		"unlock":                   {"", "!old:5:0:99:7:::", "old:5:0:99:7:::", "!old:5:0:99:7:::"},
		"lock that drops the hash": {"", "old:5:0:99:7:::", "!:9:0:99:7:::", "old:5:0:99:7:::"},
		"lock without a password":  {"", "*:5:0:99:7:::", "!*:5:0:99:7:::", "*:5:0:99:7:::"},
		"expiry":                   {"", "old:5:0:99:7:::", "old:0:0:1:7:2:3:", "old:5:0:99:7:::"},
		"new password and a lock":  {"login", "old:5:0:99:7:::", "!new:9:0:99:7::1:", "new:9:0:99:7:::"},
		"first password":           {"login", "!:5:0:99:7:::", "new:9:0:99:7:::", "new:9:0:99:7:::"},
		"password of another user": {"password", "old:5:0:99:7:::", "new:9:0:99:7:::", "new:9:0:99:7:::"},
		"password of the login":    {"login password", "old:5:0:99:7:::", "new:9:0:99:7:::", "old:5:0:99:7:::"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			run := func(script string) string {
				cmd := exec.Command("sh", "-c", "dir=.\n"+noTools+strings.ReplaceAll(accounts, "/etc/", "etc/")+script)
				cmd.Dir = m.state
				out, err := cmd.CombinedOutput()
				if err != nil {
					t.Fatalf("%v: %s", err, out)
				}
				return string(out)
			}
			const passwd = "ann:x:7:7::/:/bin/sh"
			m.write("etc/group", "ann:x:7:\n")
			m.write("etc/passwd", passwd+"\n")
			m.write("etc/shadow", "anna:a:1::::::\nann:"+c.before+"\n")
			run("save_account ann && for mark in " + c.marks + "; do mark_account ann $mark; done")
			m.write("etc/passwd", "ann:x:7:7::/:/bin/false\n")
			m.write("etc/shadow", "anna:!b:2::::::\nann:"+c.now+"\nlate:c:3::::::\n")
			said := run("restore_accounts")
			if got, want := m.read("etc/shadow"), "anna:!b:2::::::\nann:"+c.want+"\nlate:c:3::::::"; got != want || m.read("etc/passwd") != passwd {
				t.Errorf("%s\n%s\nwant:\n%s", m.read("etc/passwd"), got, want)
			}
			if onlyShell := said == "restored the shell of ann\n"; onlyShell != (c.now == c.want) {
				t.Errorf("it says %q", said)
			}
		})
	}
}
