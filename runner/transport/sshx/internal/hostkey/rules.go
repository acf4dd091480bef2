package hostkey

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/algorithms"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshfile"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshkey"
)

// hostRules are the conditions that ssh options put on a host key, whatever the policy.
type hostRules struct {
	settings *sshconfig.Settings
	revoked  []ssh.PublicKey
}

func newHostRules(s *sshconfig.Settings) (hostRules, error) {
	r, o := hostRules{settings: s}, s.Get("revokedhostkeys")
	files, err := s.Paths("revokedhostkeys")
	if len(files) == 0 {
		return r, err
	}
	text, err := sshfile.Read(files[0], knownHostsLimit)
	if err != nil {
		return r, o.Errorf("%w", err)
	}
	if bytes.HasPrefix(text, []byte("SSHKRL\n")) {
		return r, o.Errorf("hrun cannot read the binary KRL %s; list the public keys instead or, %s", files[0], sshconfig.UseSystem)
	}
	for line := range bytes.Lines(text) {
		if key, _, _, _, err := ssh.ParseAuthorizedKey(line); err == nil {
			r.revoked = append(r.revoked, sshkey.Plain(key))
		}
	}
	return r, nil
}

// check returns the key to look up. That is the plain key if CASignatureAlgorithms rules
// out the certificate.
func (r hostRules) check(key ssh.PublicKey) (ssh.PublicKey, error) {
	certificate, certified := key.(*ssh.Certificate)
	for _, revoked := range r.revoked {
		if sshkey.Equal(revoked, sshkey.Plain(key)) || certified && sshkey.Equal(revoked, certificate.SignatureKey) {
			return nil, r.settings.Get("revokedhostkeys").Errorf("the host key is revoked")
		}
	}
	if o := r.settings.Get("requiredrsasize"); sshkey.ShortRSA(key, o.Number()) {
		return nil, o.Errorf("the host key has fewer than %d bits", o.Number())
	}
	if o := r.settings.Get("casignaturealgorithms"); certified && o.Given() {
		allowed := algorithms.Choose(o.Value(), ssh.SupportedAlgorithms().PublicKeyAuths, ssh.InsecureAlgorithms().PublicKeyAuths)
		if !slices.Contains(allowed, certificate.Signature.Format) {
			return certificate.Key, nil
		}
	}
	return key, nil
}

// printedRecords returns what KnownHostsCommand prints for a name.
func printedRecords(ctx context.Context, s *sshconfig.Settings, name string) ([]record, error) {
	args, err := s.KnownHostsCommand(name)
	if len(args) == 0 {
		return nil, err
	}
	o := s.Get("knownhostscommand")
	text, err := input.Program{Args: args, Limit: knownHostsLimit, Time: input.Patience}.Output(ctx)
	if err != nil {
		return nil, o.Errorf("%w", err)
	}
	var f recordFile
	f.parse(fmt.Sprintf("%s (%s)", commandRecords, o.Source), input.Text(text))
	return f.records, nil
}

// commandRecords starts the file name of such records.
const commandRecords = "the output of KnownHostsCommand"
