// Package mysql manages the databases, users and privileges of MySQL 5.7 or MariaDB 10.4 and
// later. The host needs the client, mariadb or mysql, which each probe runs once.
//
// If the client is missing or the server cannot be reached, Plan returns an error, so check
// mode waits for the tasks that install and start it.
package mysql

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks/internal/ask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Login says how to connect. Empty fields come from the client's option files, such as
// ~/.my.cnf, so the zero Login suits a server on the host, as distributions install it.
type Login struct {
	Host     string
	Port     int    // selects TCP, even for localhost
	Socket   string // takes precedence over Host and Port
	User     string
	Password sh.Secret // passed through a pipe

	// OptionFile is read in place of ~/.my.cnf, if it exists. It may start with "~/". Use it
	// for further options, such as ssl-ca.
	OptionFile string

	// TryRoot first tries root without a password, as a new server allows. That costs each
	// script another run of the client.
	TryRoot bool

	// Unverified accepts a server without TLS or with any certificate, as MariaDB's client did
	// before version 11.4, unless the option file has an option for TLS.
	Unverified bool
}

func (l Login) validate() error {
	if l.Port < 0 || l.Port > 65535 {
		return fmt.Errorf("%d is not a valid port", l.Port)
	}
	return nil
}

// server tells the tasks of different servers apart.
func (l Login) server() string {
	switch {
	case l.Socket != "":
		return " at " + l.Socket
	case l.Port != 0:
		return fmt.Sprintf(" at %s:%d", cmp.Or(l.Host, "localhost"), l.Port)
	case l.Host != "":
		return " at " + l.Host
	}
	return ""
}

// Command returns a script that runs a client program with the login and further arguments,
// for example mysql or mysqldump. It passes its standard input on. Use it with the tasks of
// package command, and list the password among their secrets.
func (l Login) Command(program string, args ...string) sh.Script {
	if !l.TryRoot {
		return l.command(program, args)
	}
	root := l
	root.User, root.Password, root.OptionFile = "root", sh.Secret{}, "/dev/null"
	return "if " + root.command("mysql", []string{"-e", "DO 0"}) + " </dev/null >/dev/null 2>&1; then " +
		root.command(program, args) + "; else " + l.command(program, args) + "; fi"
}

func (l Login) command(program string, args []string) sh.Script {
	// MariaDB warns about the old names, and does not always install them.
	run := sh.Word(program)
	if renamed, ok := map[string]string{"mysql": "mariadb", "mysqldump": "mariadb-dump"}[program]; ok {
		run = "$(if command -v " + sh.Word(renamed) + " >/dev/null; then echo " + sh.Word(renamed) + "; else echo " + run + "; fi)"
	}
	var words sh.Script
	for _, arg := range append(l.arguments(), args...) {
		words += " " + sh.Word(arg)
	}
	name := cmp.Or(l.OptionFile, "~/.my.cnf")
	file := sh.Word(name)
	if rest, ok := strings.CutPrefix(name, "~/"); ok {
		file = `"$HOME"/` + sh.Word(rest)
	}
	if l.Unverified {
		words = " $(! command -v mariadb >/dev/null || grep -qsE '^[[:space:]]*(ssl|tls)' " + file +
			" || echo --skip-ssl-verify-server-cert)" + words
	}
	if l.Password.IsZero() && l.OptionFile == "" {
		return run + words
	}
	// The client reads ~/.my.cnf last, so it is hidden, and comes before the password instead.
	options := "if [ -e " + file + " ]; then cat " + file + "; fi"
	if !l.Password.IsZero() {
		escaped := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`).Replace(l.Password.Reveal())
		options += "; printf %s " + sh.Word("\n[client]\npassword=\""+escaped+"\"\n")
	}
	return "{ " + sh.Group(options) + " | HOME=/nonexistent " + run + " --defaults-extra-file=/dev/fd/3" + words + " 3<&0 <&4; } 4<&0"
}

func (l Login) arguments() (args []string) {
	if l.User != "" {
		args = append(args, "--user="+l.User)
	}
	if l.Socket != "" {
		return append(args, "--host=localhost", "--protocol=socket", "--socket="+l.Socket)
	}
	if l.Host != "" {
		args = append(args, "--host="+l.Host)
	}
	if l.Port != 0 {
		args = append(args, "--protocol=tcp", "--port="+strconv.Itoa(l.Port))
	}
	return args
}

// script runs statements with the first login that the server accepts. If they fail, it
// reports the first login's error, without the statement, which some clients repeat.
func script(sql string, logins ...Login) sh.Script {
	s := "sql=" + sh.Word("SET sql_mode = '';\n"+sql+";\n") + "; refused=\n"
	for _, l := range logins {
		client := l.Command("mysql", "--batch", "--skip-column-names", "--raw", "--binary-mode", "--default-character-set=utf8mb4", "--connect-timeout=30")
		s += `if out=$(printf %s "$sql" | ` + sh.Group(client) + ` 2>&1); then printf '%s\n' "$out"; exit; fi
case $out in
*'ERROR 1045 (28000): '* | *'ERROR 1698 (28000): '*) refused=${refused:-$out} ;;
*) printf '%s\n' "$out" | grep ^ERROR >&2 || printf '%s\n' "$out" >&2; exit 1 ;;
esac
`
	}
	return sh.Subshell(s + `printf '%s\n' "$refused" >&2; exit 1`)
}

func probe(sql string, logins ...Login) sh.Script {
	return ask.Probe(script(sql, logins...), "mariadb", "mysql")
}

// rows returns the rest of each line of a probe's output that starts with the prefix.
func rows(answer, prefix string) (found []string) {
	for line := range strings.SplitSeq(answer, "\n") {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			found = append(found, rest)
		}
	}
	return found
}

func identifier(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

func literal(text string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, `'`, `''`, "\n", `\n`, "\r", `\r`, "\x00", `\0`).Replace(text) + "'"
}
