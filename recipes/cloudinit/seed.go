package cloudinit

import (
	"fmt"
	"io"

	"go.yaml.in/yaml/v4"
)

// Directory is where cloud-init looks for a seed in the root of a container;
// a virtual machine finds the same files on a volume labelled [Label].
// https://cloudinit.readthedocs.io/en/22.4.2/topics/datasources/nocloud.html
const Directory = "/var/lib/cloud/seed/nocloud"

// Seed holds the NoCloud files that configure a machine at its first boot. It
// may contain keys and passwords, so treat all of it as secret.
type Seed struct {
	UserData      string
	MetaData      string
	NetworkConfig string // empty: cloud-init asks for an address by DHCP on the first interface
	VendorData    string // the provisioner's settings, which user-data overrides; optional

	// SameAs, if set, is the digest of an equivalent seed, whose machines do not
	// need to be recreated. [Seed.Digest] returns it.
	SameAs string
}

// SeedFile is a file of a seed.
type SeedFile struct{ Name, Content string }

// Files returns the seed's files, sorted by name. It always includes user-data
// and meta-data, which cloud-init requires, and omits other files if they are
// empty.
func (s Seed) Files() []SeedFile {
	files := []SeedFile{{"meta-data", s.MetaData}}
	if s.NetworkConfig != "" {
		files = append(files, SeedFile{"network-config", s.NetworkConfig})
	}
	files = append(files, SeedFile{"user-data", s.UserData})
	if s.VendorData != "" {
		files = append(files, SeedFile{"vendor-data", s.VendorData})
	}
	return files
}

// Instance returns the seed's instance ID. See [Finished].
func (s Seed) Instance() string {
	var meta struct {
		ID string `yaml:"instance-id"`
	}
	if err := yaml.Unmarshal([]byte(s.MetaData), &meta); err != nil || meta.ID == "" {
		return "nocloud" // as DataSourceNoCloud has it
	}
	return meta.ID
}

// Format prints the seed's digest for every verb, and never its content.
func (s Seed) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "seed "+s.Digest()) }
