package playbook_test

import (
	"os"
	"testing"
)

// asksFor is a sudo, su or doas that logs each password that it is given. It accepts "right", and
// needs none for the user free. It does not switch users.
const asksFor = `#!/bin/sh
case " $* " in
*" free "*) ;;
*" -n "*) echo "sudo: a password is required" >&2; exit 1 ;;
*)
	prompt="Password: "
	[ "$2" != -p ] || prompt=$3
	printf %s "$prompt" >&2
	read -r password && echo "$password" >>$dir/log
	[ "$password" = right ] || { echo "su: Authentication failure" >&2; exit 1; }
esac
for command; do :; done
exec sh -c "$command"
`

func (l *lab) asksForPasswords() {
	for _, name := range []string{"sudo", "su"} {
		if err := os.Chmod(l.write("a/bin/"+name, asksFor), 0o755); err != nil {
			l.Fatal(err)
		}
	}
	l.logsIn("export dir PATH=$dir/bin:$PATH")
}

func TestRefusedPasswordIsNotSentAgain(t *testing.T) {
	for method, want := range map[string]string{
		"sudo": "wrong right",
		"su":   "wrong wrong right", // each user has a password of their own
	} {
		t.Run(method, func(t *testing.T) {
			l := newSerialLab(t, "a")
			l.asksForPasswords()
			l.apply(l.play(`
become: true
become_user: bin
become_method: ` + method + `
vars: {ansible_become_password: wrong}
ignore_errors: true
tasks:
- {name: first, stat: {path: /usr}}
- {name: other user, stat: {path: /usr}, become_user: sys}
- meta: reset_connection
- {name: reconnected, command: "true", register: again}
- {name: reason, assert: {that: "'the password is wrong' in again.msg"}}
- {name: needs none, stat: {path: /usr}, become_user: free}
- {name: corrected, stat: {path: /usr}, vars: {ansible_become_password: right}}`))
			l.expect(l.results(), "first=rescued other user=rescued reconnected=rescued reason=ok needs none=ok corrected=ok")
			l.expect(l.read("a/log"), want)
		})
	}
}

func TestLookingAheadBecomesNobody(t *testing.T) {
	l := newSerialLab(t, "a")
	l.sudo(`echo "$4" >>$dir/log; shift 5; exec "$@"`)
	l.fails("the end", l.play(`
tasks:
- {stat: {path: /usr}, register: usr}
- {stat: {path: /usr}, become: true, become_user: daemon, when: not usr.stat.exists}
- {stat: {path: /usr}, become: true, become_user: bin, register: usr}
- {fail: {msg: the end}, when: usr.stat.exists}
- {stat: {path: /usr}, become: true, become_user: sys}`))
	l.expect(l.read("a/log"), "bin")
}

func TestMistypedPasswordDoesNotReachAllHosts(t *testing.T) {
	l := newSerialLab(t, "a", "b", "c", "d")
	l.asksForPasswords()
	l.fails("have refused it, so this host did not get it", l.play(`
become: true
become_user: bin
vars: {ansible_become_password: wrong}
tasks: [stat: {path: /usr}]`))
	l.expect(l.read("a/log"), "wrong wrong")
}
