package facts

import "github.com/hrun-dev/hrun/tasks/packages"

// PackageManager is the system's package manager, as packages.Set detects it:
// "apt", "dnf", "apk", "zypper", "pacman" or "none". A package manager that is
// installed but does not manage the system is ignored.
func PackageManager() Fact[string] {
	return Fact[string]{Name: "package_manager", Probe: packages.Owner(), Parse: oneOf("apt", "dnf", "apk", "zypper", "pacman", "none")}
}
