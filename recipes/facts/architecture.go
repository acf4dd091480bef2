package facts

// Machine is the CPU architecture of a host's kernel.
type Machine struct {
	Kernel string `json:"kernel"` // as uname -m prints it, such as "x86_64" or "aarch64"
	Debian string `json:"debian"` // Debian's name, such as "amd64"; same as Kernel if Debian has none
}

// debian maps a kernel's architecture name to Debian's (dpkg's cputable).
func debian(kernel string) string {
	switch kernel {
	case "x86_64":
		return "amd64"
	case "aarch64":
		return "arm64"
	case "i386", "i486", "i586", "i686":
		return "i386"
	case "armv6l", "armv7l", "armv8l":
		return "armhf"
	case "ppc64le":
		return "ppc64el"
	case "loongarch64":
		return "loong64"
	}
	return kernel
}

// Architecture is the kernel's CPU architecture. The installed system may use
// another one, such as a 32-bit system on a 64-bit kernel.
func Architecture() Fact[Machine] {
	return Fact[Machine]{Name: "architecture", Probe: "uname -m", Parse: func(printed string) (Machine, error) {
		kernel, err := word(printed)
		return Machine{Kernel: kernel, Debian: debian(kernel)}, err
	}}
}
