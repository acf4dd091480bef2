//go:build soak

package mysql

import (
	"cmp"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/internal/steptest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// start starts a server that listens only on a socket in its own directory. It is MariaDB,
// unless HRUN_MYSQL names the bin directory of MySQL. HRUN_MARIADB_PLUGINS may name the
// directory of MariaDB's plugins.
func start(t *testing.T) (steptest.Host, Login) {
	t.Helper()
	h := steptest.Host{Host: taskstest.NewHost(t, "dash", nil), T: t}
	h.Shell.Env = append(h.Shell.Env, "HOME="+h.Root)
	h.Isolate("-n")
	bin := os.Getenv("HRUN_MYSQL")
	install := sh.Script("mariadb-install-db $options --auth-root-authentication-method=normal --skip-test-db")
	if bin != "" {
		h.Shell.Path, install = []string{bin}, "mysqld $options --initialize-insecure"
	}
	l := Login{Socket: h.Root + "/socket", User: "root"}
	t.Cleanup(func() { h.Run(`kill -KILL "$(cat "$ROOT/pid")" && flock "$ROOT/log" true`) })
	daemon := sh.Word(cmp.Or(bin, "/usr/sbin") + map[bool]string{true: "/mariadbd", false: "/mysqld"}[bin == ""])
	daemon += " $options"
	plugins := os.Getenv("HRUN_MARIADB_PLUGINS")
	if plugins != "" && bin == "" {
		daemon += " " + sh.Word("--plugin-dir="+plugins)
	}
	if err := h.Run(`cd "$ROOT" && options="--no-defaults --user=root --datadir=$ROOT/data --innodb-flush-log-at-trx-commit=0" &&
` + install + ` >&2 || exit
flock log ` + daemon + ` --skip-networking --loose-mysqlx=OFF --socket="$ROOT/socket" --pid-file="$ROOT/pid" </dev/null >log 2>&1 &
until ` + l.Command("mysql", "-e", "DO 0") + ` 2>/dev/null; do kill -0 $! || { cat log >&2; exit 1; }; sleep 0.1; done`).Err(); err != nil {
		t.Fatal(err)
	}
	return h, l
}

func TestSoakServer(t *testing.T) {
	h, l := start(t)
	const name = "o'd`d \\ \"x"
	h.Changes(Database{Name: name, CharacterSet: "utf8", Collation: "utf8_bin", Login: l}, "absent -> present")
	h.Changes(Database{Name: name, Absent: true, Login: l}, "present -> absent")
	h.Changes(Database{Name: "shop", CharacterSet: "latin1", Login: l}, "latin1")
	h.InSync(Database{Name: "SHOP", Absent: true, Login: l})
	if c, err := h.Plan(Database{Name: "shop", CharacterSet: "utf8mb4", Login: l}); err != nil || !strings.Contains(c.Warning, "latin1") {
		t.Errorf("%+v, %v", c, err)
	}
	h.Prints(script("CREATE TABLE shop.t (a INT, B INT); CREATE PROCEDURE shop.P() DO 0", l), "")

	u := User{Name: "o'dd ON TO", Login: l}
	for _, password := range []string{`it's a \ "$ecret" #1`, " pässwörd\n2 "} {
		u.Password = sh.NewSecret(password)
		h.Changes(u, "")
		h.Prints(script("SELECT CURRENT_USER()", Login{Socket: l.Socket, User: u.Name, Password: u.Password}), u.Name+"@localhost")
	}
	type g = map[string][]string
	for _, step := range []struct {
		grants, revokes g
		exact           bool
		diff            string
	}{
		{g{"shop.*": {"select", "INSERT"}, "*.*": {"REPLICATION CLIENT"}}, nil, false, "shop.*: none -> INSERT, SELECT"},
		{g{"`shop`.*": {"UPDATE", "GRANT"}}, nil, false, "-> GRANT OPTION, INSERT, SELECT, UPDATE"},
		{g{"shop.*": {"ALL"}}, nil, true, "-> ALL PRIVILEGES"},
		{nil, g{"shop.*": {"DROP"}}, false, "except DROP"},
		{g{"shop.*": {"DROP"}}, nil, false, "-> ALL PRIVILEGES"},
		{g{"shop.*": {"SELECT"}, "shop.t": {"SELECT", "UPDATE (B, a)"}}, nil, true, "ALL PRIVILEGES -> SELECT"},
		{g{"shop.t": {"SELECT(a)"}, "PROCEDURE shop.P": {"EXECUTE"}}, nil, true, "shop.*: SELECT -> none"},
		{g{"*.*": {"ALL", "GRANT"}}, nil, true, "*.*: none -> ALL PRIVILEGES, GRANT OPTION"},
		{g{"*.*": {"ALL"}}, nil, true, "GRANT OPTION -> ALL PRIVILEGES"},
		{g{"*.*": {"PROCESS", "GRANT"}}, nil, true, "-> GRANT OPTION, PROCESS"},
		{g{"*.*": {"USAGE"}}, nil, true, "-> none"},
	} {
		u.Grants, u.Revokes, u.Exact = step.grants, step.revokes, step.exact
		h.Changes(u, step.diff)
	}
	for _, u.TLS = range []*TLS{{Encrypted: true}, {Subject: "/CN=o'dd", Issuer: "/CN=ca"}, {Certificate: true}, {}} {
		h.Changes(u, "-> "+u.TLS.clause())
	}
	hashed := User{Name: u.Name, Hash: sh.NewSecret(nativeHash("hashed")), Login: l}
	if os.Getenv("HRUN_MYSQL") != "" {
		hashed.Plugin, hashed.Hash = cachingSHA2, sh.NewSecret(sha2Hash("hashed", strings.Repeat("'\\", saltSize/2), 5))
	}
	h.Changes(hashed, "(new)")
	h.InSync(User{Name: u.Name, Password: sh.NewSecret("hashed"), Login: l})
	h.InSync(User{Name: u.Name, Password: sh.NewSecret("other"), KeepPassword: true, Login: l})
	h.Changes(User{Name: u.Name, Absent: true, Login: l}, "present -> absent")

	first := l
	first.Password, first.TryRoot = sh.NewSecret("root's own"), true
	h.InSync(Database{Name: "shop", Login: first})
	h.Changes(User{Name: "root", Password: first.Password, Login: l}, "(new)")
	h.Refuses(Database{Name: "shop", Login: l}, "Access denied")
	h.Prints(`printf '[client]\npassword=stale' >"$HOME/.my.cnf"`, "")
	h.InSync(Database{Name: "shop", Login: first})
	h.Prints(`printf '[client]\npassword="%s"' "root's own" >"$HOME/other.cnf"`, "")
	l.OptionFile = "~/other.cnf"
	h.InSync(Database{Name: "shop", Login: l})
	l.Socket += "~"
	h.Refuses(Database{Name: "shop", Login: l}, "ERROR 2002")
}
