package facts

// BootID is a random ID that changes with every boot (random(4)). A container
// may report the ID of its host.
func BootID() Fact[string] {
	return Fact[string]{Name: "boot_id", Probe: "cat /proc/sys/kernel/random/boot_id", Parse: word}
}
