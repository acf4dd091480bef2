package cloudinit

import (
	"errors"
	"fmt"
)

// Config is a cloud-config, which configures a machine at its first boot. A
// zero field uses the default of cloud-init or of the image's
// /etc/cloud/cloud.cfg.
//
// Cloud-init applies Boot, WriteFiles, the host names, Users and the host keys
// before network services start; then Locale, APT and Timezone; and finally
// Packages, Run and PowerState, well after sshd has started.
// https://cloudinit.readthedocs.io/en/22.4.2/topics/modules.html
type Config struct {
	Hostname string // without a domain
	FQDN     string // overrides Hostname on some systems, so set both
	EtcHosts EtcHosts
	Timezone string // e.g. Europe/Berlin
	Locale   string // e.g. en_US.UTF-8; any but C.UTF-8 needs the package "locales"
	Users    []User // empty means the image's default user

	// Deprecated: Set groups in [Files.UserData].
	Groups []Group

	// Deprecated: Set disable_root in [Files.UserData].
	AllowRoot Switch // root may log in with keys; off by default

	SSHPasswords Switch // sshd accepts passwords; default: the image's setting

	// Deprecated: Set ssh_authorized_keys in [Files.UserData].
	AuthorizedKeys []string // of the first user

	// Deprecated: Set ssh_deletekeys in [Files.UserData].
	KeepHostKeys Switch // the host keys that the image has stay; unset: they are removed

	// Deprecated: Set ssh_genkeytypes in [Files.UserData].
	HostKeyTypes []string // what is generated, e.g. "ed25519"; none: rsa, ecdsa and ed25519

	HostKeys []HostKey // instead of any that are generated

	WriteFiles []File

	// Deprecated: Set bootcmd in [Files.UserData].
	Boot []Command // early, at every boot

	// Deprecated: Set apt in [Files.UserData].
	APT APT

	// Deprecated: Set package_update in [Files.UserData].
	PackageUpdate Switch // the lists of packages are fetched; unset: only if there are Packages

	// Deprecated: Set package_upgrade in [Files.UserData].
	PackageUpgrade Switch

	// Deprecated: Set package_reboot_if_required in [Files.UserData].
	RebootForThem Switch // reboot if an upgrade requires it; off by default

	Packages []string // a name, or name=version

	// Deprecated: Set runcmd in [Files.UserData].
	Run []Command // once, as root, when all else is done

	// Deprecated: Set final_message in [Files.UserData].
	FinalMessage string // on the console; may have $uptime and the like

	PowerState PowerState
}

// EtcHosts selects how cloud-init manages /etc/hosts. If it is empty, the file
// is left alone unless the image configures otherwise.
type EtcHosts string

// The ways to treat /etc/hosts.
const (
	HostsManaged   EtcHosts = "true"      // rewritten at every boot; maps the host name to 127.0.1.1, which cluster services do not listen on
	HostsLocal     EtcHosts = "localhost" // has a line for the machine itself, 127.0.1.1
	HostsUnmanaged EtcHosts = "false"     // left unchanged
)

// Text returns the cloud-config as YAML, including its header. The output is
// deterministic.
func (c Config) Text() (string, error) {
	if err := c.Validate(); err != nil {
		return "", err
	}
	body, err := render(c.mapping())
	return header + body, err
}

// header is the first line, without which cloud-init reads nothing.
const header = "#cloud-config\n"

// Empty reports whether nothing is configured.
func (c Config) Empty() bool { return len(c.mapping()) == 0 }

// Validate rejects settings that cloud-init would ignore or misinterpret.
func (c Config) Validate() error {
	var faults []error
	switch c.EtcHosts {
	case "", HostsManaged, HostsLocal, HostsUnmanaged:
	default:
		faults = append(faults, fmt.Errorf("invalid mode %q for /etc/hosts", string(c.EtcHosts)))
	}
	for _, u := range c.Users {
		faults = append(faults, u.validate())
	}
	for _, g := range c.Groups {
		if g.Name == "" {
			faults = append(faults, errors.New("a group has no name"))
		}
	}
	for _, k := range c.HostKeys {
		faults = append(faults, k.validate())
	}
	for _, f := range c.WriteFiles {
		faults = append(faults, f.validate())
	}
	for _, list := range [][]Command{c.Boot, c.Run} {
		for _, command := range list {
			faults = append(faults, command.validate())
		}
	}
	for _, p := range c.Packages {
		if p == "" {
			faults = append(faults, errors.New("a package has no name"))
		}
	}
	faults = append(faults, c.APT.validate(), c.PowerState.validate())
	return errors.Join(faults...)
}
