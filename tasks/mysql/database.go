package mysql

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/ask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Database is a database.
type Database struct {
	Name string

	// These apply only to a new database, because altering them would not convert its
	// tables. An existing database with other values gets a warning.
	CharacterSet string // such as utf8mb4; empty means the server's default
	Collation    string // such as utf8mb4_unicode_ci

	Absent bool // drop the database with all its data

	Login Login
}

var (
	_ tasks.Task      = Database{}
	_ tasks.Sampler   = Database{}
	_ tasks.Secretive = Database{}
)

// Validate checks the name and the login.
func (d Database) Validate() error {
	if d.Name == "" || strings.ContainsFunc(d.Name, unicode.IsControl) {
		return fmt.Errorf("%q is not a valid database name", d.Name)
	}
	return d.Login.validate()
}

func (d Database) String() string { return "mysql database " + d.Name + d.Login.server() }

// Secrets returns the password of the login.
func (d Database) Secrets() []sh.Secret { return []sh.Secret{d.Login.Password} }

// Probe prints the character set and the collation, if the database exists.
func (d Database) Probe() sh.Script {
	name := literal(d.Name)
	return probe("SELECT CONCAT('database ', default_character_set_name, ' ', default_collation_name) FROM information_schema.schemata\n"+
		"WHERE schema_name = "+name+" AND (@@lower_case_table_names > 0 OR HEX(schema_name) = HEX("+name+"))", d.Login)
}

// Plan creates or drops the database.
func (d Database) Plan(got string) (c tasks.Change, err error) {
	if err := d.Validate(); err != nil {
		return c, err
	}
	answer, err := ask.Answer(got, "mysql")
	switch found := rows(answer, "database "); {
	case err != nil:
		return c, err
	case d.Absent && found == nil:
		c.Tentative = "the database does not exist"
	case d.Absent:
		c.Differ("database", "present", "absent", script("DROP DATABASE "+identifier(d.Name), d.Login))
	case found == nil:
		sql, want := "CREATE DATABASE "+identifier(d.Name), "present"
		if d.CharacterSet != "" {
			sql, want = sql+" CHARACTER SET "+literal(d.CharacterSet), want+", character set "+d.CharacterSet
		}
		if d.Collation != "" {
			sql, want = sql+" COLLATE "+literal(d.Collation), want+", collation "+d.Collation
		}
		c.Differ("database", "absent", want, script(sql, d.Login))
	default:
		if set, collation, _ := strings.Cut(found[0], " "); differs(set, d.CharacterSet) || differs(collation, d.Collation) {
			c.Warning = warning.DatabaseEncoding.Labelf("the database %s keeps its character set %s and collation %s; convert it and its tables to change them", d.Name, set, collation)
		}
	}
	return c, nil
}

func differs(found, want string) bool {
	short := func(name string) string { return strings.ReplaceAll(strings.ToLower(name), "utf8mb3", "utf8") }
	return want != "" && short(found) != short(want)
}

// Sample simulates a running server without the database.
func (d Database) Sample() (before, after string) {
	if d.Absent {
		return ask.Answered, ask.Answered
	}
	return ask.Answered, ask.Answered + "database " + d.CharacterSet + " " + d.Collation + "\n"
}
