package qdevice

import (
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The names that the daemons use to look up certificates. They appear in the CA's and
// the arbiter's certificates and in the databases, and match corosync-qnetd-certutil(8)
// and corosync-qdevice-net-certutil(8).
const (
	caName       = "QNet CA"
	arbiterName  = "Qnetd Server" // net_nss_qnetd_cn of corosync-qdevice(8)
	arbiterNick  = "QNetd Cert"
	nodeNick     = "Cluster Cert"
	arbiterTrust = "CT,,"
	nodeTrust    = "CT,c,c"
)

// database ensures that an NSS database holds the CA certificate, and the given
// certificate and key or an equivalent that is not about to expire. The current
// time is a field, so that Plan stays pure.
//
// A database that differs is rebuilt next to the old one and then swapped in. A
// running daemon keeps the old one until it restarts.
type database struct {
	Directory string
	Group     string // which may read it; empty means that only root may
	Nick      string // of the certificate
	Trust     string // in the authority

	Authority *x509.Certificate

	// These depend on the clock, so the workers of a distributed run need not agree on them.
	Certificate *x509.Certificate `digest:"-"` // which would be written
	Bundle      sh.Secret         `digest:"-"` // that, with its key
	Now         time.Time         `digest:"-"`
	Least       time.Time         `digest:"-"` // until when a certificate must count, to stay
}

var (
	_ tasks.Task      = database{}
	_ tasks.Sampler   = database{}
	_ tasks.Secretive = database{}
)

func (d database) String() string { return "certificates in " + d.Directory }

// Secrets returns the bundle.
func (d database) Secrets() []sh.Secret { return []sh.Secret{d.Bundle} }

// owner and modes are those that Debian's package gives to the arbiter's
// database; a node's is root's alone.
func (d database) owner() string {
	if d.Group == "" {
		return "root:root 700 600"
	}
	return "root:" + d.Group + " 750 640"
}

// Probe prints owner and modes, certutil's list of names with the trust in
// them, and the certificates of the two names; "absent" where there is no
// database, and "no certutil" where it cannot be read.
func (d database) Probe() sh.Script {
	return "d=" + sh.Word(d.Directory) + `
[ -e "$d/cert9.db" ] || { echo absent; exit 0; }
command -v certutil >/dev/null || { echo no certutil; exit 0; }
stat -c '%U:%G %a' "$d" && stat -c %a "$d/key4.db" && list=$(certutil -L -d "sql:$d") || exit
printf '%s\n' "$list"
for nick in ` + sh.Word(caName) + " " + sh.Word(d.Nick) + `; do
	case $list in *"
$nick  "*) certutil -L -d "sql:$d" -n "$nick" -a || exit ;; esac
done`
}

// The lines of [printReplaced].
const (
	replacedDatabase = "has another database open"
	touchedDatabase  = "database changed after the start"
)

// compareDatabase plans from the output of [printReplaced]. No daemon tells which certificate it holds.
func compareDatabase(c *tasks.Change, printed, unit, directory string) {
	switch {
	case strings.Contains(printed, replacedDatabase):
		c.Add(loaded.File(directory))
	case strings.Contains(printed, touchedDatabase):
		c.Warning = warning.UncheckedDaemon.Labelf("%s was touched or overwritten after %s started, and hrun cannot tell which certificates it uses. If it was overwritten, restart the daemon while all nodes are online", directory, unit)
	}
}

// printReplaced tells whether the database of the process $loaded_pid was moved, deleted or changed.
// A restart would not help a daemon whose arguments name another one.
func printReplaced(unit, directory string) sh.Script {
	return `qdevice_flags=$- qdevice_open=
set +f
for qdevice_file in "/proc/$loaded_pid"/fd/*; do
	[ ! "$qdevice_file" -ef ` + sh.Word(directory+"/cert9.db") + ` ] || qdevice_open=yes
done
case $qdevice_flags in *f*) set -f ;; esac
if [ -z "$qdevice_open" ] && ! grep -qis nss_db_dir "/proc/$loaded_pid/cmdline" &&
	ls -ln "/proc/$loaded_pid/fd/" 2>/dev/null | grep -q '/cert9\.db'; then echo '` + replacedDatabase + `'; fi
` + printTouched(directory, "/run/"+unit+"/"+unit+".pid")
}

// printTouched compares the times of the database with that of the PID file. If find cannot do that, as
// in BusyBox, the shell compares the modification times.
func printTouched(directory, pidFile string) sh.Script {
	certificates, keys, started := sh.Word(directory+"/cert9.db"), sh.Word(directory+"/key4.db"), sh.Word(pidFile)
	return `find ` + certificates + " " + keys + ` -cnewer ` + started + ` -printf '` + touchedDatabase + `\n' 2>/dev/null ||
if [ -e ` + started + ` ] && { [ ` + certificates + ` -nt ` + started + ` ] || [ ` + keys + ` -nt ` + started + ` ]; }; then echo '` + touchedDatabase + `'; fi`
}

// entry is a line of certutil's list.
var entry = lazyregexp.New(`^(.+?) +([a-zA-Z]*,[a-zA-Z]*,[a-zA-Z]*) *$`)

// held is what a database holds.
type held struct {
	owner        string
	trust        map[string]string // by the name
	certificates []*x509.Certificate
}

func parse(got string) (held, error) {
	h := held{trust: map[string]string{}}
	lines := strings.SplitN(got, "\n", 3)
	if len(lines) < 3 || !strings.Contains(lines[0], ":") {
		return h, fmt.Errorf("the probe printed %q, want owner, modes and a list", got)
	}
	h.owner = lines[0] + " " + lines[1]
	list, certificates, _ := strings.Cut(lines[2], "-----BEGIN")
	for line := range strings.Lines(list) {
		if m := entry().FindStringSubmatch(strings.TrimRight(line, "\n")); m != nil && m[2] != "SSL,S/MIME,JAR/XPI" {
			h.trust[m[1]] = m[2]
		}
	}
	rest := []byte("-----BEGIN" + certificates)
	for block, more := pem.Decode(rest); block != nil; block, more = pem.Decode(more) {
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return h, fmt.Errorf("a certificate in the database: %w", err)
		}
		h.certificates = append(h.certificates, c)
	}
	return h, nil
}

// Plan rebuilds the database if needed. Found shows when the certificate expires.
func (d database) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "absent\n":
		c.Differ("certificate", "absent", describe(d.Certificate), d.make())
		return c, nil
	case "no certutil\n":
		return c, fmt.Errorf("%s cannot be read without certutil: install the package libnss3-tools (nss-tools on RHEL)", d.Directory)
	}
	h, err := parse(got)
	if err != nil {
		return c, err
	}
	if why := d.lacks(h); why != "" {
		do := d.make()
		if !slices.ContainsFunc(h.certificates, d.Authority.Equal) { // hrun could not recreate these
			do = sh.Lines(backup(d.Directory), sh.Subshell(do))
		}
		c.Differ("certificate", why, describe(d.Certificate), do)
		return c, nil
	}
	c.Differ("access", h.owner, d.owner(), d.access(sh.Word(d.Directory)))
	c.Found = "valid until " + stamp(h.certificates[1].NotAfter)
	return c, nil
}

// lacks explains why the database must be rebuilt, or returns "".
func (d database) lacks(h held) string {
	if len(h.trust) != 2 || len(h.certificates) != 2 || h.trust[caName] == "" || h.trust[d.Nick] == "" {
		return fmt.Sprintf("not just one certificate each of %s and %s", caName, d.Nick)
	}
	ca, was := h.certificates[0], h.certificates[1]
	switch {
	case !ca.Equal(d.Authority):
		return describe(was) + "another authority: " + fingerprint(ca) + "\n"
	case h.trust[caName] != d.Trust:
		return fmt.Sprintf("%s is trusted as %s, want %s", caName, h.trust[caName], d.Trust)
	case h.trust[d.Nick] != "u,u,u":
		return describe(was) + "its key is missing\n"
	case !d.does(was):
		return describe(was)
	case was.NotAfter.Before(d.Least):
		return describe(was) + "to be renewed from " + stamp(was.NotAfter.Add(-d.Least.Sub(d.Now))) + "\n"
	}
	return ""
}

// does reports whether a certificate matches the desired one, ignoring its expiry.
func (d database) does(was *x509.Certificate) bool {
	want := d.Certificate
	key, ok := was.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
	return ok && key.Equal(want.PublicKey) && was.Subject.CommonName == want.Subject.CommonName &&
		was.CheckSignatureFrom(d.Authority) == nil && !d.Now.Before(was.NotBefore) && !was.NotAfter.After(want.NotAfter)
}

// Sample simulates creating the database.
func (d database) Sample() (before, after string) {
	if d.Certificate == nil {
		return "absent\n", "absent\n"
	}
	owner := strings.Fields(d.owner())
	text := owner[0] + " " + owner[1] + "\n" + owner[2] + "\n" + caName + "  " + d.Trust + "\n" + d.Nick + "  u,u,u\n"
	return "absent\n", text + encode(d.Authority) + encode(d.Certificate)
}
