package vm_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSudoPassword(t *testing.T) {
	text := fmt.Sprintf(machines, "", "")
	for hash, open := range map[string]int{"": 1, "$6$salt$hash": 0} {
		p := vm.Parameters{Provider: "nspawn"}
		if hash != "" {
			p.SudoPassword = new(sh.NewSecret(hash))
		}
		_, play, err := build(load(t, text), vm.Recipe{Parameters: p})
		if err != nil {
			t.Fatal(err)
		}
		if strings.Count(strings.Join(play.Warnings, "\n"), "sudo_password") != open {
			t.Errorf("hash %q: warnings are %q", hash, play.Warnings)
		}
		data := roots(t, text, p)["node01"].Seed.UserData
		if strings.Count(data, "NOPASSWD") != open || strings.Count(data, "lock_passwd: true") != open || !strings.Contains(data, hash) {
			t.Errorf("hash %q: user-data is\n%s", hash, data)
		}
	}
	_, _, err := build(load(t, text), vm.Recipe{Parameters: vm.Parameters{SudoPassword: new(sh.NewSecret("hunter22"))}})
	if err == nil || !strings.Contains(err.Error(), "want the hash") || strings.Contains(err.Error(), "hunter22") {
		t.Errorf("a plain password: %v", err)
	}
}
