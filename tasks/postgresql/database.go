package postgresql

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Database is a database. Empty fields get the server's defaults in a new database, and are
// left alone in an existing one. A database that an interrupted drop has left invalid is an
// error, except with Absent, which finishes the drop.
type Database struct {
	Name  string
	Owner string // a role

	// These cannot be changed: it is an error if an existing database has other values.
	Encoding string // such as UTF8
	Collate  string // LC_COLLATE, such as en_US.UTF-8
	CType    string // LC_CTYPE

	// Template is copied to create the database. Empty means template1, or template0 if the
	// encoding or a locale is set.
	Template string

	Tablespace      string
	ConnectionLimit *int // -1 means none

	Absent bool // drop the database with all its data
	Force  bool // with Absent, end its sessions first; needs PostgreSQL 13

	Login Login
}

var (
	_ tasks.Task      = Database{}
	_ tasks.Sampler   = Database{}
	_ tasks.Secretive = Database{}
)

type databaseState struct {
	Found *foundDatabase

	Owner    bool   // the desired owner exists
	Encoding string // the server's name for the desired encoding
}

type foundDatabase struct {
	Owner, Encoding, Collate, CType, Tablespace string
	Limit                                       int
}

// halfDropped is the connection limit by which the server marks a database as invalid.
const halfDropped = -2

// Validate checks the name and the login.
func (d Database) Validate() error { return cmp.Or(checkName("database", d.Name), d.Login.validate()) }

func (d Database) String() string { return "postgresql database " + d.Name + d.Login.server() }

// Secrets returns the password of the login.
func (d Database) Secrets() []sh.Secret { return []sh.Secret{d.Login.Password} }

// Probe prints the properties of the database.
func (d Database) Probe() sh.Script {
	return d.Login.probe(`json_build_object(
'found', (SELECT json_build_object('owner', pg_get_userbyid(datdba), 'encoding', pg_encoding_to_char(encoding),
  'collate', datcollate, 'ctype', datctype, 'tablespace', spcname, 'limit', datconnlimit)
  FROM pg_database JOIN pg_tablespace t ON t.oid = dattablespace WHERE datname = ` + literal(d.Name) + `),
'owner', EXISTS (SELECT FROM pg_roles WHERE rolname = ` + literal(d.Owner) + `),
'encoding', pg_encoding_to_char(pg_char_to_encoding(` + literal(d.Encoding) + `)))`)
}

// Plan creates, alters or drops the database.
func (d Database) Plan(got string) (c tasks.Change, err error) {
	if err := d.Validate(); err != nil {
		return c, err
	}
	s, err := decode[databaseState](got)
	switch {
	case err != nil:
		return c, err
	case d.Absent && s.Found == nil:
		return tasks.Change{Tentative: "the database does not exist"}, nil
	case d.Absent:
		drop := "DROP DATABASE " + identifier(d.Name)
		if d.Force {
			drop += " WITH (FORCE)"
		}
		c.Differ("database", "present", "absent", d.Login.Script(drop))
		return c, nil
	case d.Encoding != "" && s.Encoding == "":
		return c, &tasks.FinalError{Err: fmt.Errorf("PostgreSQL has no encoding %q", d.Encoding)}
	case s.Found == nil:
		c = d.create()
	default:
		c, err = d.alter(*s.Found, s.Encoding)
	}
	if err == nil && d.Owner != "" && !s.Owner {
		err = fmt.Errorf("the role %q does not exist", d.Owner)
	}
	if err == nil && s.Found != nil && s.Found.Limit == halfDropped {
		err = obstacle{
			fmt.Sprintf("the database %q is invalid, because an attempt to drop it was interrupted", d.Name),
			"finish the drop with Absent or DROP DATABASE, then create the database again or restore a backup",
		}
	}
	return c, err
}

func (d Database) create() (c tasks.Change) {
	if d.Template == "" && d.Encoding+d.Collate+d.CType != "" {
		d.Template = "template0"
	}
	sql, want := "CREATE DATABASE "+identifier(d.Name), "present"
	add := func(option, value string, quote func(string) string) {
		if value != "" {
			sql += " " + option + " " + quote(value)
			want += ", " + strings.ToLower(option) + " " + value
		}
	}
	add("OWNER", d.Owner, identifier)
	add("TEMPLATE", d.Template, identifier)
	add("ENCODING", d.Encoding, literal)
	add("LC_COLLATE", d.Collate, literal)
	add("LC_CTYPE", d.CType, literal)
	add("TABLESPACE", d.Tablespace, identifier)
	if d.ConnectionLimit != nil {
		add("CONNECTION LIMIT", strconv.Itoa(*d.ConnectionLimit), strings.TrimSpace)
	}
	c.Differ("database", "absent", want, d.Login.Script(sql))
	return c
}

func (d Database) alter(found foundDatabase, encoding string) (c tasks.Change, err error) {
	for _, p := range [][3]string{{"encoding", found.Encoding, encoding}, {"LC_COLLATE", found.Collate, d.Collate}, {"LC_CTYPE", found.CType, d.CType}} {
		if p[2] != "" && locale(p[1]) != locale(p[2]) {
			return c, fmt.Errorf("the database has the %s %s, which cannot be changed to %s; dump it and create it again", p[0], p[1], p[2])
		}
	}
	alter := func(clause string) sh.Script {
		return d.Login.Script("ALTER DATABASE " + identifier(d.Name) + " " + clause)
	}
	c.Differ("owner", found.Owner, cmp.Or(d.Owner, found.Owner), alter("OWNER TO "+identifier(d.Owner)))
	c.Differ("tablespace", found.Tablespace, cmp.Or(d.Tablespace, found.Tablespace), alter("SET TABLESPACE "+identifier(d.Tablespace)))
	if d.ConnectionLimit != nil {
		limit := strconv.Itoa(*d.ConnectionLimit)
		c.Differ("connection limit", strconv.Itoa(found.Limit), limit, alter("CONNECTION LIMIT "+limit))
	}
	return c, nil
}

// locale gives one spelling to the names that the C library treats alike.
func locale(name string) string {
	if name == "POSIX" {
		return "C"
	}
	language, charset, ok := strings.Cut(name, ".")
	if !ok {
		return name
	}
	return language + "." + strings.ToLower(strings.ReplaceAll(charset, "-", ""))
}

// Sample simulates a running server without the database.
func (d Database) Sample() (before, after string) {
	s := databaseState{Owner: true, Encoding: d.Encoding}
	before = encode(s)
	if !d.Absent {
		s.Found = &foundDatabase{d.Owner, d.Encoding, d.Collate, d.CType, d.Tablespace, *cmp.Or(d.ConnectionLimit, new(-1))}
	}
	return before, encode(s)
}
