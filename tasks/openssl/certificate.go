package openssl

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Certificate is an X.509 certificate in PEM form, for TLS servers and clients or for an
// authority. It is issued again when it is about to expire by the host's clock, and when its
// names, its key or its issuer differ. A file that is not a certificate, or cannot be read, is an error.
type Certificate struct {
	Path string // absolute; its directory must exist
	Key  string // the path of its [PrivateKey]

	Names      []string // host names, which may start with "*.", and IP addresses
	CommonName string   // at most 64 characters; empty means the first of Names
	Authority  bool     // it may sign other certificates

	// The paths of an authority's certificate and key on the host. Empty means self-signed.
	Issuer, IssuerKey string

	Days      int // how long a new certificate is valid; 0 means 365, or 3650 for an authority
	RenewDays int // renew it when fewer days are left; 0 means a third of Days

	Mode  fs.FileMode // 0 means 0644
	Owner string      // user:group, by name or ID; empty keeps the current owner
}

var (
	_ tasks.Task    = Certificate{}
	_ tasks.Sampler = Certificate{}
)

var hostForm = lazyregexp.New(`^(\*\.)?[\w-]+(\.[\w-]+)*$`)

func (c Certificate) output() output { return newOutput(c.Path, c.Mode, 0o644, c.Owner) }

func (c Certificate) days() int {
	if c.Authority {
		return cmp.Or(c.Days, 3650)
	}
	return cmp.Or(c.Days, 365)
}

func (c Certificate) commonName() string {
	if len(c.Names) == 0 {
		return c.CommonName
	}
	return cmp.Or(c.CommonName, c.Names[0])
}

// names returns the names in the form of [signed.names].
func (c Certificate) names() (names []string) {
	for _, name := range c.Names {
		if address, err := netip.ParseAddr(name); err == nil {
			name = address.String()
		}
		names = append(names, strings.ToLower(name))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Validate checks the paths, the names and the periods.
func (c Certificate) Validate() error {
	for _, name := range c.Names {
		if address, err := netip.ParseAddr(name); (err != nil || address.Zone() != "") && !hostForm().MatchString(name) {
			return fmt.Errorf("%q is neither a host name nor an IP address", name)
		}
	}
	switch name := c.commonName(); {
	case name == "":
		return errors.New("a certificate needs Names or CommonName")
	case utf8.RuneCountInString(name) > 64 || strings.ContainsFunc(name, unicode.IsControl):
		return fmt.Errorf("%q cannot be the common name; set CommonName to at most 64 characters", name)
	case c.Key == "" || (c.Issuer == "") != (c.IssuerKey == ""):
		return errors.New("a certificate needs Key, and both or neither of Issuer and IssuerKey")
	case slices.Contains([]string{c.Key, c.Issuer, c.IssuerKey}, c.Path):
		return errors.New("a certificate needs a file of its own")
	case c.Days < 0 || c.Days > 36500 || c.RenewDays < 0 || c.RenewDays >= c.days():
		return errors.New("a certificate can be valid for up to 36500 days, and RenewDays must be fewer")
	case c.Issuer != "":
		return cmp.Or(c.output().check(), file.CheckPath(c.Key), file.CheckPath(c.Issuer), file.CheckPath(c.IssuerKey))
	}
	return cmp.Or(c.output().check(), file.CheckPath(c.Key))
}

func (c Certificate) String() string { return "certificate " + c.Path }

// Probe prints the file's mode and owner, the certificates and public keys, whether each
// certificate is due for renewal, and whether the issuer has signed this one.
func (c Certificate) Probe() sh.Script {
	seconds := strconv.Itoa(cmp.Or(c.RenewDays*86400, c.days()*86400/3))
	// Some versions of openssl exit with 0 although the certificate will expire.
	show := func(path string) sh.Script {
		return sh.Group(sh.Cmd("openssl", "x509", "-in", path)) + " && " + sh.Group(sh.Cmd("openssl", "x509", "-in", path, "-noout", "-checkend", seconds)+" || :")
	}
	sections := []sh.Script{section("certificate", c.Path, show(c.Path)), section("key", c.Key, publicKey(c.Key))}
	if c.Issuer != "" {
		sections = append(sections, section("issuer", c.Issuer, show(c.Issuer)), section("issuer key", c.IssuerKey, publicKey(c.IssuerKey)),
			section("signature", c.Path, sh.Cmd("openssl", "verify", "-no_check_time", "-partial_chain", "-trusted", c.Issuer, c.Path)+" >/dev/null && echo valid"))
	}
	return c.output().probe(sections...)
}

func isDue(section string) bool { return !strings.Contains(section, "will not expire") }

// Plan issues the certificate, or corrects its mode and owner. A missing key or issuer is an
// error, so check mode waits for the tasks that create them.
func (c Certificate) Plan(got string) (tasks.Change, error) {
	if err := c.Validate(); err != nil {
		return tasks.Change{}, err
	}
	sections, change, err := c.output().read(got)
	if sections == nil || sections["certificate"] == simulated {
		return change, err
	}
	if err := cmp.Or(
		checkReadable(c.Path, sections["certificate"]), checkReadable(c.Key, sections["key"]),
		checkReadable(c.Issuer, sections["issuer"]), checkReadable(c.IssuerKey, sections["issuer key"]),
	); err != nil {
		return tasks.Change{}, err
	}
	key, keyErr := readKey(c.Key, sections["key"])
	issuer, issuerErr := c.readIssuer(sections)
	err = cmp.Or(err, keyErr, issuerErr)
	if issuerErr == nil && c.Issuer != "" && isDue(sections["issuer"]) {
		expiry := warning.CAExpiry.Labelf("the authority %s is valid only until %s; renew it", c.Issuer, issuer.Body.Validity.Until.Format(time.DateOnly))
		change.Warning = warning.Join(change.Warning, expiry)
	}
	was, want := "absent", fmt.Sprintf("present, for %s, valid for %d days", cmp.Or(strings.Join(c.names(), ", "), c.CommonName), c.days())
	if text := sections["certificate"]; text != absent {
		found, ok := decode[signed](text)
		if !ok {
			return tasks.Change{}, fmt.Errorf("%s is not a certificate", c.Path)
		}
		if err != nil {
			return change, err
		}
		was, want = c.compare(found, key, sections)
		if was == want {
			change.Found = "valid until " + found.Body.Validity.Until.Format(time.DateOnly)
			return change, nil
		}
	}
	change.Steps = nil
	change.Differ("certificate", was, want, c.issue())
	return change, err
}

func readKey(path, text string) (keyInfo, error) {
	key, ok := decode[keyInfo](text)
	switch {
	case text == absent:
		return key, fmt.Errorf("the key %s does not exist; create it in an earlier task", path)
	case !ok && text != simulated:
		return key, invalidKey(path)
	}
	return key, nil
}

func (c Certificate) readIssuer(sections map[string]string) (signed, error) {
	issuer, ok := decode[signed](sections["issuer"])
	key, err := readKey(c.IssuerKey, sections["issuer key"])
	switch {
	case c.Issuer == "", strings.HasPrefix(sections["issuer"], simulated):
		return issuer, nil
	case sections["issuer"] == absent:
		return issuer, fmt.Errorf("the issuer %s does not exist; create it in an earlier task", c.Issuer)
	case !ok || !issuer.isAuthority():
		return issuer, fmt.Errorf("%s is not the certificate of an authority", c.Issuer)
	case err == nil && !slices.Equal(key.Key.Bytes, issuer.Body.Key.Key.Bytes):
		return issuer, fmt.Errorf("%s is not the key of %s", c.IssuerKey, c.Issuer)
	}
	return issuer, err
}

// compare describes what differs in a certificate.
func (c Certificate) compare(found signed, key keyInfo, sections map[string]string) (was, want string) {
	var old, fresh []string
	differ := func(differs bool, was, want string) {
		if differs {
			old, fresh = append(old, was), append(fresh, want)
		}
	}
	list := func(names []string) string { return "for " + cmp.Or(strings.Join(names, ", "), "no host") }
	kind := map[bool]string{true: "an authority", false: "not an authority"}
	selfSigned := found.Body.Issuer.String() == found.Body.Subject.String()
	differ(isDue(sections["certificate"]), "valid until "+found.Body.Validity.Until.Format(time.DateOnly), fmt.Sprintf("valid for %d days", c.days()))
	differ(!slices.Equal(found.names(), c.names()), list(found.names()), list(c.names()))
	differ(found.commonName() != c.commonName(), "common name "+found.commonName(), "common name "+c.commonName())
	differ(found.isAuthority() != c.Authority, kind[found.isAuthority()], kind[c.Authority])
	differ(!slices.Equal(found.Body.Key.Key.Bytes, key.Key.Bytes), "for another key", "for the key "+c.Key)
	differ(c.Issuer == "" && !selfSigned, "signed by "+found.Body.Issuer.String(), "self-signed")
	differ(c.Issuer != "" && sections["signature"] != "valid\n", "signed by another issuer", "signed by "+c.Issuer)
	return strings.Join(old, "; "), strings.Join(fresh, "; ")
}

func (c Certificate) issue() sh.Script {
	config := "[req]\ndistinguished_name = name\n[name]\n[extensions]\nsubjectKeyIdentifier = hash\n"
	if c.Authority {
		config += "basicConstraints = critical, CA:TRUE\nkeyUsage = critical, digitalSignature, keyCertSign, cRLSign\n"
	} else {
		config += "basicConstraints = critical, CA:FALSE\nextendedKeyUsage = serverAuth, clientAuth\n"
	}
	signer := []string{"-signkey", c.Key}
	if c.Issuer != "" {
		signer = []string{"-CA", c.Issuer, "-CAkey", c.IssuerKey}
		config += "authorityKeyIdentifier = keyid\n"
	}
	names := c.names()
	for i, name := range names {
		if _, err := netip.ParseAddr(name); err == nil {
			names[i] = "IP:" + name
		} else {
			names[i] = "DNS:" + name
		}
	}
	if len(names) > 0 {
		config += "subjectAltName = " + strings.Join(names, ", ") + "\n"
	}
	subject := "/CN=" + strings.NewReplacer(`\`, `\\`, "/", `\/`, "+", `\+`).Replace(c.commonName())
	return c.output().write(
		sh.Feed([]byte(config), `cat >"./$n~"`),
		"serial=$(openssl rand -hex 16)",
		"request=$("+sh.Cmd("openssl", "req", "-new", "-utf8", "-passin", "pass:", "-key", c.Key, "-subj", subject)+` -config "./$n~")`,
		`printf '%s\n' "$request" | `+sh.Cmd("openssl", append([]string{"x509", "-req", "-passin", "pass:", "-days", strconv.Itoa(c.days())}, signer...)...)+
			` -set_serial "0x$serial" -extfile "./$n~" -extensions extensions -out "./$n"`,
	)
}

// Sample simulates a certificate that does not exist yet, although its key and its issuer do.
func (c Certificate) Sample() (before, after string) {
	before, after = c.output().sample()
	inputs := "== key\n" + simulated + "== issuer\n" + simulated + "will not expire\n"
	return before + "== certificate\n" + absent + inputs, after + "== certificate\n" + simulated + inputs
}
