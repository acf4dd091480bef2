// Package quickstart supports the cluster targets of magefile.go, which run the lab in
// examples/hapx.yaml. Its paths are relative to the root of the repository.
package quickstart

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// Inventory is the example's inventory.
const Inventory = "examples/hapx.yaml"

// OS returns the example's OS: Debian 12 or, on Ubuntu, whose mirrors lack Debian,
// this machine's release.
func OS() (distribution, suite string) {
	out, _ := exec.Command("sh", "-c", `. /etc/os-release && echo "$ID $VERSION_CODENAME"`).Output()
	if id, codename, _ := strings.Cut(strings.TrimSpace(string(out)), " "); id == "ubuntu" {
		return id, codename
	}
	return "debian", "bookworm"
}

// Provider returns HRUN_PROVIDER, the existing lab's provider, or nspawn, in that order.
func Provider() string {
	return cmp.Or(os.Getenv("HRUN_PROVIDER"), providerIn(userLabs()), providerIn(systemLabs), "nspawn")
}

// providerIn returns the provider of the example's lab in a directory of labs, or "" if the
// lab is not there.
func providerIn(labs string) string {
	name, _ := os.ReadFile(filepath.Join(labs, inventoryValue("lab"), "provider"))
	return strings.TrimSpace(string(name))
}

// inventoryValue returns the first word of a key's first value in the example, or "".
func inventoryValue(key string) string {
	inventory, _ := os.ReadFile(Inventory) // hrun reports it if that fails
	match := regexp.MustCompile(`(?m)^ +` + key + `: *["']?([\w.-]+)`).FindSubmatch(inventory)
	if match == nil {
		return ""
	}
	return string(match[1])
}

// OnVirtualBox reports whether the provider is VirtualBox.
func OnVirtualBox() bool { return Provider() == "virtualbox" }

// Args returns the arguments that select the inventory and the provider.
func Args() []string {
	args, name := InventoryArgs(OnVirtualBox()), os.Getenv("HRUN_PROVIDER")
	if name != "" && !OnVirtualBox() {
		args = append(args, "-e", "vm.provider="+name)
	}
	if distribution, suite := OS(); distribution != "debian" {
		args = append(args, "-e", "vm.distribution="+distribution, "-e", "vm.suite="+suite)
	}
	return append(args, TimeoutArgs()...)
}

// TimeoutArgs raises the timeout for QEMU, where a login on an emulated CPU takes seconds.
func TimeoutArgs() []string {
	if Provider() == "qemu" {
		return []string{"-T", "60"}
	}
	return nil
}

// InventoryArgs returns the inventory arguments. VirtualBox runs as the current user; the
// other providers need root.
func InventoryArgs(virtualBox bool) []string {
	args := []string{"-i", Inventory}
	if virtualBox {
		return append(args, "-i", "examples/virtualbox.yaml", "-e", "vm.provider=virtualbox", "-e", "vm.state="+userLabs())
	}
	if os.Geteuid() != 0 && exec.Command("sudo", "-k", "-n", "true").Run() != nil {
		args = append(args, "-K") // sudo needs a password
	}
	return args
}

// userLabs returns the directory of VirtualBox labs. All others are in systemLabs.
func userLabs() string { return filepath.Join(os.Getenv("HOME"), ".local/share/hrun/lab") }

const systemLabs = "/var/lib/hrun/lab"

// Labs reports which directories of labs exist: root's, and this user's for VirtualBox.
func Labs() (system, user bool) {
	_, systemErr := os.Stat(systemLabs)
	_, userErr := os.Stat(userLabs())
	return systemErr == nil, userErr == nil
}
