//go:build !darwin

package bootid

import (
	"os"
	"strings"
)

func id() string {
	uuid, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return strings.TrimSpace(string(uuid))
}
