package databases

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/tasks/mysql"
)

// mariadb returns a host whose client notes its arguments, and knows any account.
func mariadb(t *testing.T) *scratchtest.Host {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"mariadb": `echo "$*" >"$ROOT/call"
printf '%s\n' 'version 11.8.0-MariaDB' 'account unix_socket ' 'GRANT SELECT ON *.* TO u' 'GRANT INSERT ON ` + "`shop`" + `.* TO u'`})
	h.Check = true
	return h
}

func TestMySQLClientGetsTheModulesDefaults(t *testing.T) {
	h := mariadb(t)
	h.Expect("mysql_db", args{"name": "a"}, nil)
	if call := h.Run(`cat "$ROOT/call"`).Stdout; !strings.HasPrefix(call, "--skip-ssl-verify-server-cert --host=localhost ") {
		t.Errorf("the client got %s", call)
	}
	h.Run(`printf '[client]\nssl-ca=/ca.pem\n' >"$HOME/.my.cnf"`)
	h.Expect("mysql_db", args{"name": "a", "login_host": "db"}, nil)
	if call := h.Run(`cat "$ROOT/call"`).Stdout; !strings.HasPrefix(call, "--host=db --protocol=tcp --port=3306 ") {
		t.Errorf("with an option for TLS, the client got %s", call)
	}
}

func TestMySQLUser(t *testing.T) {
	h := mariadb(t)
	h.Expect("mysql_user", args{"name": "app", "priv": "*.*:SELECT"}, want{"changed": true, "msg": "Privileges updated"})
	h.Expect("mysql_user", args{"name": "root", "priv": "*.*:SELECT"}, want{"changed": false, "msg": "User unchanged"})
	if _, err := h.Module("mysql_user", args{"name": "app", "plugin": "ed25519", "plugin_auth_string": "x"}); !module.IsUnsupported(err) {
		t.Errorf("got %v, want the bridge", err)
	}
}

func TestMySQLUserSubtractsOnlyOnTheTarget(t *testing.T) {
	h := mariadb(t)
	h.Expect("mysql_user", args{"name": "app", "priv": "shop.t:SELECT", "subtract_privs": true}, want{"changed": false})
	h.Expect("mysql_user", args{"name": "app", "priv": "shop.*:SELECT,INSERT", "subtract_privs": true}, want{"changed": true})
}

func TestMySQLUserLacksTheWarningsOfTheTask(t *testing.T) {
	u := mysql.User{Name: "app", Revokes: map[string][]string{"*.*": {"ALL"}}}
	const got = "answered\nversion 11.8.0-MariaDB\naccount unix_socket \nGRANT INSERT ON `shop`.* TO app\n"
	own, _ := u.Plan(got)
	c, err := account(u).Plan(got)
	if own.Warning == "" || c.Warning != "" || err != nil {
		t.Errorf("the task warns %q, and the module %q, with the error %v", own.Warning, c.Warning, err)
	}
}
