package cloudinit

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Instance is a machine's first-boot configuration, as Go values or
// user-supplied files.
type Instance struct {
	Name   string // host name, without a domain
	Domain string // e.g. kube.demo; empty means none

	UserData Config
	Network  Network

	// VendorData holds the provisioner's settings, such as host keys. A key in the
	// user-data replaces the same key here; lists are not merged.
	VendorData Config

	// VendorFiles are written once, before any service starts, regardless of the
	// user-data. They do not support Append or Defer.
	VendorFiles []File

	// Settings are files that are written along with those in UserData, unless the
	// user supplies a user-data file. They affect neither the instance ID nor
	// [Seed.Digest], so machines created without them are left unchanged.
	Settings []File

	Given Files  // user-supplied files, which replace the generated ones
	Key   string // public key, as in a .pub file, that stands for #SSH-PUB-KEY# in a given user-data
}

// FQDN returns the name with the domain.
func (i Instance) FQDN() string {
	if i.Domain == "" {
		return i.Name
	}
	return i.Name + "." + i.Domain
}

// Seed renders the files. The result is deterministic.
//
// Unless the user supplies one, the instance ID is the name plus a digest of
// the rest of the seed, excluding Settings. Cloud-init reconfigures a machine
// only if its ID changes, so rebuilding the same seed has no effect.
func (i Instance) Seed() (Seed, error) {
	s, err := i.seed()
	if err == nil && len(i.Settings) > 0 && !i.Given.UserData.given() {
		s.SameAs = s.Digest()
		i.UserData.WriteFiles = slices.Concat(i.UserData.WriteFiles, i.Settings)
		s.UserData, err = i.UserData.Text()
	}
	if err != nil {
		return Seed{}, fmt.Errorf("cloud-init of %s: %w", i.Name, err)
	}
	return s, nil
}

func (i Instance) seed() (s Seed, err error) {
	if i.Name == "" {
		return s, errors.New("the machine has no name")
	}
	s.UserData, err = typedOr(i.Given.UserData, i.UserData.Text)
	if err != nil {
		return s, fmt.Errorf("user-data: %w", err)
	}
	s.NetworkConfig, err = typedOr(i.Given.NetworkConfig, i.Network.Text)
	if err != nil {
		return s, fmt.Errorf("network-config: %w", err)
	}
	s.VendorData, err = i.vendorData()
	if err != nil {
		return s, fmt.Errorf("vendor-data: %w", err)
	}
	if i.Given.MetaData.given() {
		s.MetaData = i.Given.MetaData.Text
	}
	if s, err = i.Given.filled(s, i); err != nil || s.MetaData != "" {
		return s, err
	}
	s.MetaData, err = i.metaData("")
	if err != nil {
		return s, err
	}
	s.MetaData, err = i.metaData(i.Name + "-" + s.Digest())
	return s, err
}

// metaData renders the file that identifies the instance.
func (i Instance) metaData(id string) (string, error) {
	var m mapping
	m.text("instance-id", id)
	m.text("local-hostname", i.FQDN())
	return render(m)
}

func typedOr(given Text, typed func() (string, error)) (string, error) {
	if given.given() {
		return given.Text, nil
	}
	return typed()
}

// hostname returns the value of the #HOSTNAME# placeholder.
func (i Instance) hostname() string { return strings.ToLower(i.Name) }
