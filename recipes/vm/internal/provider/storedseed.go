package provider

import (
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// StoredSeed lets an existing machine keep its seed when the lab grows or shrinks,
// although the seed's /etc/hosts names all machines. A nil StoredSeed keeps nothing.
type StoredSeed struct {
	dir    string // of the machine
	render func([]cloudinit.Name) (cloudinit.Seed, error)
}

// StoredSeedOf returns nil if the machine's seed does not depend on other machines.
func StoredSeedOf(l lab.Lab, m lab.Machine) *StoredSeed {
	if m.SeedWith == nil {
		return nil
	}
	return &StoredSeed{dir: l.MachineDir(m.Name), render: m.SeedWith}
}

// Probe returns the first lines of a probe. They print the stored seed's digest and
// /etc/hosts entries, but not the rest, which is secret. A container's seed is a
// directory, and a virtual machine's is an uncompressed ISO image.
func (s *StoredSeed) Probe() sh.Script {
	if s == nil {
		return ""
	}
	return hypervisor.With(`export LC_ALL=C
for seed in "$dir"/seed-* "$dir/upper`+cloudinit.Directory+`/user-data"; do
	[ -f "$seed" ] || continue
	digest=${seed##*/seed-}
	[ ! -e "$dir/description" ] || digest=$(sed -n 's/^seed //p' "$dir/description") || exit
	echo "stored digest ${digest%.iso}"
	text=$(tr -d '\000' <"$seed") || exit
	printf '%s\n' "$text" | awk '!/^    [0-9a-f.:]+ [A-Za-z0-9. -]+$/ { hosts = 0 }
hosts { print "stored", $0 }
/^    ::1 localhost / { hosts = 1 }' || exit
done`, "dir", s.dir) + " || exit\n"
}

// Parse returns the stored seed if it differs from the wanted one in /etc/hosts at most,
// and otherwise nil. It also returns the rest of the probe's output.
func (s *StoredSeed) Parse(got string) (kept *cloudinit.Seed, rest string) {
	var digest string
	var names []cloudinit.Name
	for line := range strings.Lines(got) {
		fields := strings.Fields(line)
		if len(fields) < 2 || fields[0] != "stored" {
			rest += line
		} else if address, err := netip.ParseAddr(fields[1]); err == nil {
			names = append(names, cloudinit.Name{Address: address, Names: fields[2:]})
		} else {
			digest = fields[len(fields)-1]
		}
	}
	if s == nil || digest == "" {
		return nil, rest
	}
	seed, err := s.render(names)
	if err != nil || seed.Digest() != digest {
		return nil, rest
	}
	return &seed, rest
}
