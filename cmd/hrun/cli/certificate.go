package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/internal/principal"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// certificateFlags are the flags of certificate.
type certificateFlags struct {
	inventoryFlags

	authority      string
	printAuthority bool
	users          []string
	groups         []string
	valid          time.Duration
	long           bool
}

// longest is the maximum validity without --long. A certificate grants access to every
// host that trusts the CA, and must be revoked on each.
const longest = 24 * time.Hour

func (p *Program) certificate() *cobra.Command {
	var f certificateFlags
	cmd := &cobra.Command{
		Use:   "certificate [PUBLIC-KEY-FILE] -i INVENTORY",
		Short: "Issue an SSH certificate for your own key",
		Long: `Sign a public key (default ~/.ssh/id_ed25519.pub) with the SSH CA named by
the inventory variable hrun_ssh_ca, and print the certificate. Save it next
to the key as KEY-cert.pub, where ssh looks for it. You only need this for
plain ssh: hrun signs its own certificate for each login.

A certificate is valid for at most 24 hours, unless you pass --long. sshd
logs its holder, its issuer and its serial number. hrun records each
certificate, with that number, in .hrun/issued next to the inventory.

Hosts with the variable sshca_groups accept only certificates for one of
those groups (--group). Other hosts accept only certificates without a
group.

The CA key is in the secret store; see "hrun secret". No host is contacted.`,
		Example: `  hrun certificate -i hosts.yaml >~/.ssh/id_ed25519-cert.pub
  hrun certificate ann.pub -i hosts.yaml -u debian --valid 1h >ann-cert.pub`,
		Args: cobra.MaximumNArgs(1),
		RunE: p.do(func(ctx context.Context, args []string) error { return p.printCertificate(ctx, &f, args) }),
	}
	f.inventoryFlags.add(cmd)
	fs := cmd.Flags()
	fs.StringArrayVarP(&f.users, "user", "u", nil, "allow logins as this `user` (repeatable; default: the inventory's login users)")
	fs.StringArrayVar(&f.groups, "group", nil, "only allow logins to hosts with this `name` in sshca_groups (repeatable)")
	fs.DurationVar(&f.valid, "valid", 8*time.Hour, "validity period, such as 30m or 8h")
	fs.BoolVar(&f.long, "long", false, "allow --valid to be more than 24h")
	fs.BoolVar(&f.printAuthority, "print-authority", false, "print the CA's public key instead, for sshd's TrustedUserCAKeys")
	fs.StringVar(&f.authority, "authority", "", "`name` of the SSH CA to sign with, if the inventory has several")
	return cmd
}

func (p *Program) printCertificate(ctx context.Context, f *certificateFlags, args []string) error {
	switch {
	case f.valid < time.Second:
		return usagef("--valid %s must be at least 1s", f.valid)
	case f.valid > longest && !f.long:
		return usagef("--valid %s is more than 24h: a stolen key would work for that long. To allow it, add --long", f.valid)
	case f.printAuthority && len(args) > 0:
		return usagef("--print-authority does not take a key; remove %s", args[0])
	}
	inv, err := f.load(ctx, p)
	if err != nil {
		return err
	}
	name, err := f.named(inv)
	if err != nil {
		return err
	}
	authority, err := p.authority(ctx, f.files, name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("SSH CA %q: %w; apply the recipe that creates the machines, or import the CA key that the hosts trust: hrun secret set %s", name, err, name)
	case err != nil:
		return fmt.Errorf("SSH CA %q: %w", name, err)
	case f.printAuthority:
		_, err := io.WriteString(p.Stdout, authority.PublicKey())
		return err
	}
	key, err := readPublicKey(ctx, args)
	if err != nil {
		return err
	}
	users, err := f.principals(inv, name)
	if err != nil {
		return err
	}
	now := time.Now()
	c := sshca.Certificate{
		Key: key, Identity: p.keyID(key), Users: users, Serial: serial(),
		From: now.Add(-10 * time.Minute), Until: now.Add(f.valid), // allow for clock skew
	}
	line, err := authority.Certify(c)
	if err != nil {
		return err
	}
	if err := p.store(f.files).Record(issued(now, c)); err != nil { // a user who can only read the store has to log in, too
		p.warn("the certificate was not recorded: " + err.Error())
	}
	return p.handOut(name, authority, c, line)
}

// serial returns a random number, which is not 0.
func serial() uint64 {
	var number [8]byte
	_, _ = rand.Read(number[:]) // never fails
	return max(1, binary.BigEndian.Uint64(number[:]))
}

// issued returns the record of a certificate: when it was signed, its serial number,
// the key's fingerprint, the users, when it expires, its identity, and the key itself,
// which is needed to revoke it.
func issued(now time.Time, c sshca.Certificate) string {
	key, _, _, _, err := ssh.ParseAuthorizedKey([]byte(c.Key))
	if err != nil {
		return err.Error() // it could not have been signed
	}
	return strings.Join([]string{
		now.UTC().Format(time.RFC3339), strconv.FormatUint(c.Serial, 10), ssh.FingerprintSHA256(key), strings.Join(c.Users, ","),
		c.Until.UTC().Format(time.RFC3339), c.Identity, strings.TrimSpace(string(ssh.MarshalAuthorizedKey(key))),
	}, "\t")
}

// handOut prints the certificate and the access that it grants.
func (p *Program) handOut(name string, authority sshca.Authority, c sshca.Certificate, line string) error {
	if _, err := io.WriteString(p.Stdout, line); err != nil {
		return err
	}
	return errors.Join(
		p.note("valid for %s until %s on hosts that trust CA %q (%s)", strings.Join(c.Users, ", "),
			c.Until.Format("2006-01-02 15:04:05 MST"), name, ssh.FingerprintSHA256(authority.Signer().PublicKey())),
		p.note("save it next to the key: for ~/.ssh/id_ed25519, as ~/.ssh/id_ed25519-cert.pub"),
	)
}

// named returns the name of the SSH CA to use.
func (f *certificateFlags) named(inv *inventory.Inventory) (string, error) {
	var signing, all []string
	for _, h := range inv.Hosts() {
		if c := h.Connection; c.Authority != "" {
			signing = append(signing, c.Authority)
			all = append(append(all, c.Authority), c.Trusted...)
		}
	}
	slices.Sort(signing)
	slices.Sort(all)
	signing, all = slices.Compact(signing), slices.Compact(all)
	switch {
	case len(all) == 0:
		return "", errors.New("no host in the inventory has an SSH CA; set hrun_ssh_ca to the name of the secret with the CA key")
	case f.authority != "" && !slices.Contains(all, f.authority):
		return "", usagef("--authority: no host has %q; choose from %s", f.authority, strings.Join(all, ", "))
	case f.authority == "" && len(signing) > 1:
		return "", usagef("the hosts have several SSH CAs (%s): choose one with --authority", strings.Join(signing, ", "))
	}
	return cmp.Or(f.authority, signing[0]), nil
}

// principals returns what a certificate of the SSH CA needs to log in to the hosts
// of the chosen groups, or to the hosts without groups if none is chosen.
func (f *certificateFlags) principals(inv *inventory.Inventory, ca string) ([]string, error) {
	var all, known []string
	for _, h := range inv.Hosts() {
		if c := h.Connection; c.Authority != ca && !slices.Contains(c.Trusted, ca) {
			continue
		}
		users := f.users
		if len(users) == 0 {
			if err := h.Supported(); err != nil { // the user may be a template
				return nil, err
			}
			users = []string{cmp.Or(h.Connection.User, currentUser())}
		}
		access, err := sshca.AccessOf(h)
		if err != nil {
			return nil, err
		}
		all, known = append(all, f.accepted(access, users)...), append(known, access.Groups...)
	}
	for _, group := range f.groups {
		if !slices.Contains(known, group) {
			return nil, usagef("--group: no host of the SSH CA %q has %q in %s", ca, group, sshca.Groups)
		}
	}
	slices.Sort(all)
	slices.Sort(known)
	switch {
	case len(all) > 0:
		return slices.Compact(all), nil
	case len(f.groups) > 0:
		return nil, usagef("--user: no host of %s has %s in %s", strings.Join(f.groups, ", "), strings.Join(f.users, ", "), sshca.Users)
	}
	return nil, usagef("all hosts have %s: choose from %s with --group", sshca.Groups, strings.Join(slices.Compact(known), ", "))
}

// accepted returns the principals for the users and the chosen groups that one
// host accepts.
func (f *certificateFlags) accepted(by sshca.Access, users []string) []string {
	if len(f.groups) == 0 && len(by.Groups) == 0 {
		return users
	}
	var all []string
	for _, group := range f.groups {
		for _, user := range users {
			if slices.Contains(by.Groups, group) && slices.Contains(by.Users, user) {
				all = append(all, principal.Group(group, user))
			}
		}
	}
	return all
}

// currentUser returns the current user's name, or "" if it is unknown.
func currentUser() string {
	u, err := user.Current()
	if err != nil {
		return ""
	}
	return u.Username
}

// readPublicKey reads the given key file, or the default one.
func readPublicKey(ctx context.Context, args []string) (string, error) {
	var path string
	if len(args) > 0 {
		path = args[0]
	} else {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", fmt.Errorf("finding the default public key: %w", err)
		}
		path = filepath.Join(home, ".ssh", "id_ed25519.pub")
	}
	text, err := input.File(ctx, path, input.Secret)
	if errors.Is(err, fs.ErrNotExist) && len(args) == 0 {
		return "", fmt.Errorf("%w; pass a public key file, or create one with: ssh-keygen -t ed25519", err)
	}
	return string(input.Text(text)), err
}

// keyID returns the identity that sshd logs: the key's comment and the issuer.
func (p *Program) keyID(key string) string {
	asked := p.asking()
	_, comment, _, _, err := ssh.ParseAuthorizedKey([]byte(key))
	if err != nil || comment == "" || comment == asked { // never quote an unparsable file: it could be a private key
		return asked
	}
	return comment + " by " + asked
}

// asking returns the invoking user as USER@HOST, looking through sudo(8).
func (p *Program) asking() string {
	who := cmp.Or(currentUser(), "unknown")
	if person := p.Getenv("SUDO_USER"); person != "" && os.Geteuid() == 0 {
		who = person
	}
	if host, err := os.Hostname(); err == nil {
		who += "@" + host
	}
	return who
}
