package vm_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// format1Secrets are those that the descriptions below were made with.
type format1Secrets struct{}

func (format1Secrets) Secret(name string, size int) (sh.Secret, error) {
	return sh.NewSecret(fmt.Sprintf("%x", sha256.Sum256([]byte(name+" 0")))[:size]), nil
}

// A lab records the description of each machine, and refuses a different one; a different host key is
// another identity. So each release must describe the example's machines as the first one did, given
// the same secrets.
func TestMachinesAreDescribedAsInFormat1(t *testing.T) {
	keys := []string{
		"busybox,[busybox]:22022,[127.0.0.1]:22022 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMTCXGZBYYJ2HIttQNvDJoskFzq+GIzQGT2cs1aPCYTP host key format1/busybox",
		"hapx-node01 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILkRMfUB5TNnnc8ywMxO2Cj0N6gsA2Yj69BDMDF1HJ5p host key format1/hapx-node01",
		"hapx-node02 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAb4InBiWmUDDAlxcTpegRbYQofJvpwYG6TYffqjbqkm host key format1/hapx-node02",
	}
	for provider, want := range map[string][]string{
		"nspawn": {
			"image bookworm-0dfdbeee1654", "links lan enp0s3.41 192.168.4.30/27", "seed a4d4f20cf5257a96",
			"image bookworm-0dfdbeee1654", "links lan enp0s3.41 192.168.4.21/27", "seed 26fe4433fe965318",
			"image bookworm-0dfdbeee1654", "links lan enp0s3.41 192.168.4.22/27", "seed c0a80a297dd79b67",
		},
		"qemu": {
			"image /var/cache/hrun/images/qemu-bookworm-31ce91b0129c/disk", "seed 8b8fd1512ec7fd79",
			"image /var/cache/hrun/images/qemu-bookworm-31ce91b0129c/disk", "seed 52599a9c59e680d8",
			"image /var/cache/hrun/images/qemu-bookworm-31ce91b0129c/disk", "seed 1a7d4d07c0186ad7",
		},
		"virtualbox": {
			"adapter 1: intnet format1-enp0s3, MAC 0800272E927B", "adapter 2: nat, MAC 080027F26634, forwards hrun-ssh,tcp,127.0.0.1,22022,,22",
			"adapter 1: intnet format1-enp0s3, MAC 080027E8D4D8",
			"adapter 1: intnet format1-enp0s3, MAC 080027B7D864",
		},
	} {
		t.Run(provider, func(t *testing.T) {
			inv, err := inventory.Load("../../examples/hapx.yaml")
			if err != nil {
				t.Fatal(err)
			}
			play, err := recipes.Build(inv, format1Secrets{}, vm.Recipe{Parameters: vm.Parameters{Lab: "format1", Provider: provider}})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for line := range strings.Lines(recipestest.Simulate(t, play).Check()) {
				line, added := strings.CutPrefix(strings.TrimSpace(line), "+")
				if added && slices.ContainsFunc([]string{"image ", "links ", "seed ", "adapter ", "busybox,", "hapx-"}, func(p string) bool { return strings.HasPrefix(line, p) }) {
					got = append(got, line)
				}
			}
			if diff := gocmp.Diff(slices.Concat(want, keys), got); diff != "" {
				t.Error(diff)
			}
		})
	}
}
