package nspawn

import (
	"os/exec"
	"testing"
)

func TestAddressFamiliesAreUnrestricted(t *testing.T) {
	for help, want := range map[string]string{"--boot": "", "--restrict-address-families=LIST": "--restrict-address-families="} {
		script := "alias systemd-nspawn='echo " + help + "'\n" + string(allFamilies) + `printf %s "$families"`
		if got, err := exec.Command("sh", "-c", script).CombinedOutput(); err != nil || string(got) != want {
			t.Errorf("with %s: got %q, error %v", help, got, err)
		}
	}
}
