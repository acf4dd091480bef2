package databases

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/mysql"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// dumpFile is the path of a dump, whose extension says how it is compressed.
type dumpFile string

func (f dumpFile) locate() sh.Script {
	return login.Directory + "file=" + login.Word(string(f)) + "\n"
}

func (f dumpFile) compressor() sh.Script {
	return map[string]sh.Script{".gz": "gzip", ".bz2": "bzip2", ".xz": "xz", ".zst": "zstd"}[path.Ext(string(f))]
}

// read feeds the file to a client, unless it is damaged.
func (f dumpFile) read(client sh.Script) sh.Script {
	if z := f.compressor(); z != "" {
		return f.locate() + z + ` -t <"$file" && ` + z + ` -dc <"$file" | ` + sh.Group(client)
	}
	return f.locate() + sh.Group(client) + ` <"$file"`
}

// write replaces the file with a client's output, unless the client fails. A new file is private.
func (f dumpFile) write(client sh.Script) sh.Script {
	filter := f.compressor()
	if filter == "" {
		filter = "cat"
	}
	return f.locate() + `new=$(mktemp "$file.XXXXXX") || exit
trap 'rm -f "$new"' 0
exec 6>"$new"
{ ` + sh.Group(client) + ` || rm -f "$new"; } | ` + filter + ` >&6 && [ -e "$new" ] &&
chmod "$(stat -L -c %a "$file" 2>/dev/null || echo 600)" "$new" && mv -f "$new" "$file"`
}

var sqlError = lazyregexp.New(`(?m)^(psql:.*: )?ERROR[: ]`)

// warnOfErrors reports the statements that a client has skipped: psql and mysql --force go on
// after an error, and exit with 0. The messages may quote data, so it only counts them.
func warnOfErrors(c *module.Call, o module.Outcome, advice string) {
	if n := len(sqlError().FindAllString(o.Stderr, -1)); n > 0 && o.Status == 0 {
		c.Warn(fmt.Sprintf("%d of the statements in %s failed, so the database may be incomplete; %s", n, c.String("target"), advice))
	}
}

// options splits an argument that has further options for a program.
func options(c *module.Call, name string) []string {
	words, err := shellwords.Split(c.String(name), false)
	if err != nil {
		c.Invalid("%s: %w", name, err)
	}
	return words
}

// postgresqlTransfer carries out state: dump or state: restore.
func postgresqlTransfer(c *module.Call, l postgresql.Login, state string) (module.Result, error) {
	file, args := dumpFile(cmp.Or(c.String("target"), l.Database+".sql")), options(c, "target_opts")
	format := map[string]string{".tar": "--format=tar", ".pgc": "--format=custom", ".dir": "--format=directory"}[path.Ext(string(file))]
	if format != "" {
		args = append(args, format)
	}
	program := "psql"
	if state == "dump" {
		program, args = "pg_dump", append(options(c, "dump_extra_args"), args...)
	} else if format != "" {
		program = "pg_restore"
	}
	client := l.Command(program, args...)
	task := command.Run{Name: "postgresql " + state + " of " + l.Database}
	switch {
	case state == "dump" && format == "--format=directory":
		task.Script = file.locate() + client + ` -f "$file"`
	case state == "dump":
		task.Script = file.write(client)
	case format != "":
		task.Script = file.locate() + client + ` "$file"`
	default:
		task.Script = file.read(l.Command("psql", append(args, "-X")...))
	}
	o, err := c.Do(task)
	warnOfErrors(c, o, "set target_opts: --set ON_ERROR_STOP=1 to stop at the first error")
	result, line := module.Result{"db": l.Database}, commandLine(program, append(args, l.Database), state, file)
	if o.Status > 0 {
		result["rc"], result["stdout"], result["cmd"], result["msg"] = o.Status, o.Stdout, line, cmp.Or(o.Stderr, err.Error())
	} else if err == nil && !o.Planned {
		result["rc"], result["stderr"], result["cmd"], result["msg"] = 0, o.Stderr, line, o.Stdout
	}
	return history{line}.in(result, "executed_commands", err)
}

// commandLine describes a transfer for a result, without its login.
func commandLine(program string, args []string, state string, file dumpFile) string {
	redirection := map[bool]string{true: " > ", false: " < "}[state == "dump"]
	return string(sh.Cmd(program, args...)) + redirection + sh.Quote(string(file))
}

// mysqlTransfer returns the task for state: dump or state: import, and its command line.
func mysqlTransfer(c *module.Call, l mysql.Login, state string, names []string, everything bool) (tasks.Task, string) {
	l.Unverified = false // Ansible runs the same programs, with their defaults
	var args []string
	flag := func(on bool, option string) {
		if on {
			args = append(args, option)
		}
	}
	flag(c.Bool("force", false), "--force")
	flag(c.String("encoding") != "", "--default-character-set="+c.String("encoding"))
	file, task := dumpFile(c.String("target")), command.Run{Name: "mysql " + state + " of " + strings.Join(names, ", ")}
	if state == "import" {
		if !everything { // with --database in place of the operand, the client would skip all statements
			args = append(args, "--one-database", "--", names[0])
		}
		task.Script = file.read(l.Command("mysql", args...))
		return task, commandLine("mysql", args, state, file)
	}
	flag(c.Bool("single_transaction", false), "--single-transaction")
	flag(c.Bool("quick", true), "--quick")
	flag(c.Bool("hex_blob", false), "--hex-blob")
	flag(c.Bool("skip_lock_tables", false), "--skip-lock-tables")
	for _, table := range items(c, "ignore_tables") {
		args = append(args, "--ignore-table="+table)
	}
	args = append(args, options(c, "dump_extra_args")...)
	flag(len(names) > 1, "--databases")
	flag(everything, "--all-databases")
	if !everything {
		args = append(append(args, "--"), names...)
	}
	task.Script = file.write(l.Command("mysqldump", args...))
	return task, commandLine("mysqldump", args, state, file)
}
