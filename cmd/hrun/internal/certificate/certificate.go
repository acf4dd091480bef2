// Package certificate implements "hrun certificate".
package certificate

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// certificateFlags are the flags of certificate.
type certificateFlags struct {
	inventory flags.Inventory

	authority      string
	printAuthority bool
	users          []string
	groups         []string
	valid          time.Duration
	long           bool
}

// maxValidity is the maximum validity without --long. A certificate grants access to every
// host that trusts the CA, and must be revoked on each.
const maxValidity = 24 * time.Hour

// Command returns "hrun certificate".
func Command() *cobra.Command {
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
		RunE: invocation.Action(func(ctx context.Context, in *invocation.Invocation, args []string) error {
			return printCertificate(ctx, in, &f, args)
		}),
	}
	f.inventory.Register(cmd)
	fs := cmd.Flags()
	fs.StringArrayVarP(&f.users, "user", "u", nil, "allow logins as this `user` (repeatable; default: the inventory's login users)")
	fs.StringArrayVar(&f.groups, "group", nil, "only allow logins to hosts with this `name` in sshca_groups (repeatable)")
	fs.DurationVar(&f.valid, "valid", 8*time.Hour, "validity period, such as 30m or 8h")
	fs.BoolVar(&f.long, "long", false, "allow --valid to be more than 24h")
	fs.BoolVar(&f.printAuthority, "print-authority", false, "print the CA's public key instead, for sshd's TrustedUserCAKeys")
	fs.StringVar(&f.authority, "authority", "", "`name` of the SSH CA to sign with, if the inventory has several")
	return cmd
}

func printCertificate(ctx context.Context, in *invocation.Invocation, f *certificateFlags, args []string) error {
	switch {
	case f.valid < time.Second:
		return cmderr.Usagef("--valid %s must be at least 1s", f.valid)
	case f.valid > maxValidity && !f.long:
		return cmderr.Usagef("--valid %s is more than 24h: a stolen key would work for that long. To allow it, add --long", f.valid)
	case f.printAuthority && len(args) > 0:
		return cmderr.Usagef("--print-authority does not take a key; remove %s", args[0])
	}
	inv, err := f.inventory.Load(ctx, in)
	if err != nil {
		return err
	}
	name, err := f.authorityName(inv)
	if err != nil {
		return err
	}
	authority, err := readAuthority(ctx, in, f.inventory.Files, name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("SSH CA %q: %w; apply the recipe that creates the machines, or import the CA key that the hosts trust: hrun secret set %s", name, err, name)
	case err != nil:
		return fmt.Errorf("SSH CA %q: %w", name, err)
	case f.printAuthority:
		_, err := io.WriteString(in.Stdout, authority.PublicKey())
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
		Key: key, Identity: keyID(in, key), Users: users, Serial: serial(),
		From: now.Add(-10 * time.Minute), Until: now.Add(f.valid), // allow for clock skew
	}
	line, err := authority.Certify(c)
	if err != nil {
		return err
	}
	if err := in.Store(f.inventory.Files).Record(record(now, c)); err != nil { // a user who can only read the store has to log in, too
		in.Warn("the certificate was not recorded: " + err.Error())
	}
	return printSigned(in, name, authority, c, line)
}

// serial returns a random number, which is not 0.
func serial() uint64 {
	var number [8]byte
	_, _ = rand.Read(number[:]) // never fails
	return max(1, binary.BigEndian.Uint64(number[:]))
}

// record returns the record of a certificate: when it was signed, its serial number,
// the key's fingerprint, the users, when it expires, its identity, and the key itself,
// which is needed to revoke it.
func record(now time.Time, c sshca.Certificate) string {
	key, _, _, _, err := ssh.ParseAuthorizedKey([]byte(c.Key))
	if err != nil {
		return err.Error() // it could not have been signed
	}
	return strings.Join([]string{
		now.UTC().Format(time.RFC3339), strconv.FormatUint(c.Serial, 10), ssh.FingerprintSHA256(key), strings.Join(c.Users, ","),
		c.Until.UTC().Format(time.RFC3339), c.Identity, strings.TrimSpace(string(ssh.MarshalAuthorizedKey(key))),
	}, "\t")
}

// printSigned prints the certificate and the access that it grants.
func printSigned(in *invocation.Invocation, name string, authority sshca.CA, c sshca.Certificate, line string) error {
	if _, err := io.WriteString(in.Stdout, line); err != nil {
		return err
	}
	return errors.Join(
		in.Note("valid for %s until %s on hosts that trust CA %q (%s)", strings.Join(c.Users, ", "),
			c.Until.Format("2006-01-02 15:04:05 MST"), name, ssh.FingerprintSHA256(authority.Signer().PublicKey())),
		in.Note("save it next to the key: for ~/.ssh/id_ed25519, as ~/.ssh/id_ed25519-cert.pub"),
	)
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
func keyID(in *invocation.Invocation, key string) string {
	issuer := in.Actor()
	_, comment, _, _, err := ssh.ParseAuthorizedKey([]byte(key))
	if err != nil || comment == "" || comment == issuer { // never quote an unparsable file: it could be a private key
		return issuer
	}
	return comment + " by " + issuer
}

// readAuthority returns the SSH CA of that name. It does not create one.
func readAuthority(ctx context.Context, in *invocation.Invocation, inventories []string, name string) (sshca.CA, error) {
	secret, err := in.Secrets(inventories).Read(ctx, name)
	if err != nil {
		return sshca.CA{}, err
	}
	return sshca.NewCA(secret)
}
