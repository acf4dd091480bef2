package identity

import (
	"errors"
	"io/fs"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
)

// Configured returns the keys of IdentityFile. Like ssh, it skips files that are missing
// or unusable; the latter are described in warnings.
func (r *Keyring) Configured(s *sshconfig.Settings) (keys []*Key, warnings []string, err error) {
	err = s.EachPath("identityfile", func(o sshconfig.Option, file string) {
		file = strings.TrimSuffix(file, ".pub")
		k, err := r.Read(file)
		if err == nil {
			keys = append(keys, k)
			return
		}
		for _, name := range []string{file + ".pub", file} {
			if public, err := readPublic(name); err == nil { // such as a security key, which the agent signs with
				keys = append(keys, &Key{File: file, public: public, AgentOnly: true})
				return
			}
		}
		if !errors.Is(err, fs.ErrNotExist) {
			warnings = append(warnings, o.Errorf("%w", err).Error())
		}
	})
	return keys, warnings, err
}

// Certificates is like [Keyring.Configured] for CertificateFile.
func Certificates(s *sshconfig.Settings, now time.Time) (all []*ssh.Certificate, warnings []string, err error) {
	err = s.EachPath("certificatefile", func(o sshconfig.Option, file string) {
		certificate, err := readCertificate(file)
		if e := checkValidity(certificate, file, now); e != nil {
			err = e
		}
		if err != nil {
			warnings = append(warnings, o.Errorf("%w", err).Error())
		} else if certificate != nil {
			all = append(all, certificate)
		}
	})
	return all, warnings, err
}
