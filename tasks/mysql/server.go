package mysql

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// server is the product and its version.
type server struct {
	mariaDB             bool
	major, minor, patch int

	refusesHashes  bool     // MariaDB's strict_password_validation is in effect
	partialRevokes bool     // MySQL's partial_revokes
	privileges     []string // what ALL on *.* stands for, if the probe has asked
}

// listedForm matches a row of SHOW PRIVILEGES.
var listedForm = lazyregexp.New(`(?m)^([\w ]+)\t.*\t`)

func parseServer(version, answer string) server {
	s := server{mariaDB: strings.Contains(version, "MariaDB")}
	_, _ = fmt.Sscanf(version, "%d.%d.%d", &s.major, &s.minor, &s.patch) // an unknown version counts as old
	s.refusesHashes = rows(answer, "refuses hashes") != nil
	s.partialRevokes = rows(answer, "partial_revokes\tON") != nil
	for _, m := range listedForm().FindAllStringSubmatch(answer, -1) {
		name := s.spelling(strings.ToUpper(m[1]))
		if name != grantOption && name != "PROXY" && name != "USAGE" {
			s.privileges = append(s.privileges, name)
		}
	}
	return s
}

// spelling returns the name under which the server shows a privilege.
func (s server) spelling(privilege string) string {
	if !s.mariaDB || s.major == 10 && s.minor < 5 {
		return privilege
	}
	return cmp.Or(map[string]string{
		"REPLICATION CLIENT":  "BINLOG MONITOR",
		"REPLICATION REPLICA": "REPLICATION SLAVE",
		"REPLICA MONITOR":     "SLAVE MONITOR",
	}[privilege], privilege)
}

// allOn returns the privileges that amount to ALL on a target, or nil if that is not known.
// A server shows a complete list as ALL, except that MySQL 8 spells it out on *.*, where
// plugins add further privileges.
func (s server) allOn(target string) []string {
	table := "ALTER,CREATE,CREATE VIEW,DELETE,DROP,INDEX,INSERT,REFERENCES,SELECT,SHOW VIEW,TRIGGER,UPDATE"
	if s.mariaDB {
		table += ",DELETE HISTORY"
	}
	routine := "ALTER ROUTINE,EXECUTE"
	database := table + "," + routine + ",CREATE ROUTINE,CREATE TEMPORARY TABLES,EVENT,LOCK TABLES"
	if s.mariaDB && (s.major > 11 || s.major == 11 && s.minor >= 3) {
		routine, database = routine+",SHOW CREATE ROUTINE", database+",SHOW CREATE ROUTINE"
	}
	switch {
	case target == global && s.privileges != nil:
		return s.privileges
	case target == global && !s.mariaDB && s.major >= 8:
		return strings.Split(database+",CREATE ROLE,CREATE TABLESPACE,CREATE USER,DROP ROLE,FILE,PROCESS,RELOAD,"+
			"REPLICATION CLIENT,REPLICATION SLAVE,SHOW DATABASES,SHUTDOWN,SUPER", ",")
	case target == global:
		return nil
	case strings.HasSuffix(target, ".*"):
		return strings.Split(database, ",")
	case strings.HasPrefix(target, "`"):
		return strings.Split(table, ",")
	}
	return strings.Split(routine, ",")
}

// canonical returns privileges in one spelling, with ALL in place of what it covers.
func (s server) canonical(given grants) grants {
	g := grants{}
	for one := range given {
		g[grant{one.on, s.spelling(one.privilege)}] = true
	}
	for _, on := range g.targets() {
		if complete := s.allOn(on); complete != nil && !slices.ContainsFunc(complete, func(p string) bool { return !g[grant{on, p}] }) {
			g[grant{on, all}] = true
		}
	}
	maps.DeleteFunc(g, func(one grant, _ bool) bool { return g[grant{one.on, all}] && covered(one.privilege) })
	return g
}
