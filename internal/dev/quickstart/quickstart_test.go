package quickstart

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestValuesOfTheExample(t *testing.T) {
	t.Chdir("../../..")
	if got := inventoryValue("vip"); got != "192.168.4.20" {
		t.Errorf("vip is %q", got)
	}
	for _, key := range []string{"lab", "ansible_port", "ansible_user"} {
		if inventoryValue(key) == "" {
			t.Errorf("%s has no %s", Inventory, key)
		}
	}
}

func TestExistingLabKeepsItsProvider(t *testing.T) {
	t.Chdir("../../..")
	t.Setenv("HOME", t.TempDir())
	t.Setenv("HRUN_PROVIDER", "")
	lab := filepath.Join(userLabs(), inventoryValue("lab"))
	if err := errors.Join(os.MkdirAll(lab, 0o700), os.WriteFile(lab+"/provider", []byte("virtualbox\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if args := Args(); !slices.Contains(args, "vm.provider=virtualbox") || !slices.Contains(args, "vm.state="+userLabs()) {
		t.Errorf("the arguments are %q", args)
	}
	t.Setenv("HRUN_PROVIDER", "qemu")
	if got := Provider(); got != "qemu" || TimeoutArgs() == nil {
		t.Errorf("the provider is %q, with %q", got, TimeoutArgs())
	}
}
