package facts

import (
	"net/netip"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// assumed returns the value of a typical host for a built-in fact, if the play is only listed.
func (f Fact[T]) assumed(p *recipes.Play) (value T, ok bool) {
	if p == nil {
		return value, false
	}
	assumptions := program.BuildOf(p.Context()).Assumptions
	typical, builtIn := typicalValue(f.Name).(T)
	if builtIn && assumptions.Make() {
		return typical, true
	}
	return value, false
}

// typicalValue returns a fact of a small Debian server, or nil.
func typicalValue(name string) any {
	root := Filesystem{Device: "/dev/vda1", Path: "/", Type: "ext4", Bytes: 40 << 30, Free: 30 << 30}
	switch name {
	case Account().Name:
		return User{Name: "root", Root: true, Groups: []string{"root"}}
	case Architecture().Name:
		return Machine{Kernel: "x86_64", Debian: "amd64"}
	case BootID().Name:
		return "00000000-0000-0000-0000-000000000000"
	case ClockOffset().Name:
		return time.Duration(0)
	case CPUs().Name:
		return 2
	case DefaultRoutes().Name:
		return []Route{{Gateway: netip.MustParseAddr("192.0.2.1"), Interface: "eth0"}}
	case Disks().Name:
		return []Disk{{Name: "vda", Bytes: root.Bytes, Mounted: []Filesystem{root}}}
	case Filesystems().Name:
		return []Filesystem{root}
	case Init().Name:
		return Systemd
	case Interfaces().Name:
		return []Interface{{Name: "eth0", Up: true, Carrier: true, Addresses: []netip.Prefix{netip.MustParsePrefix("192.0.2.10/24")}}}
	case Kernel().Name:
		return "6.1.0"
	case Memory().Name:
		return Sizes{Memory: 4 << 30, Available: 3 << 30}
	case OS().Name:
		return Release{ID: "debian", Version: "12", Codename: "bookworm", Name: "Debian GNU/Linux 12 (bookworm)"}
	case PackageManager().Name:
		return "apt"
	case Units().Name:
		return map[string]Unit{}
	case Virtualization().Name:
		return "kvm"
	}
	return nil
}
