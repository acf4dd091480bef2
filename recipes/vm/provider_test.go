package vm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm"
)

func TestProviderIsAskedForOrThatOfTheLab(t *testing.T) {
	inv := load(t, fmt.Sprintf(machines, "", ""))
	for _, c := range []struct{ asked, existing, want string }{
		{"", "", "nspawn"},
		{"", "qemu", "qemu"},
		{"", "virtualbox", "virtualbox"},
		{"virtualbox", "", "virtualbox"},
	} {
		work, play, err := buildKnowing(inv, vm.Recipe{Parameters: vm.Parameters{Provider: c.asked}}, c.existing)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Contains(work, "lab lab is made by "+c.want) {
			t.Errorf("%+v: the tasks are %q", c, work)
		}
		if warned := strings.Contains(fmt.Sprint(play.Warnings), "experimental"); warned != (c.want == "virtualbox") {
			t.Errorf("%+v: the warnings are %q", c, play.Warnings)
		}
	}
}
