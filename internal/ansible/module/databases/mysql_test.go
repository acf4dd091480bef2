package databases

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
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
