package mysql

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestValidate(t *testing.T) {
	secret := sh.NewSecret("secret")
	for want, task := range map[string]interface{ Validate() error }{
		"valid database name": Database{},
		"needs a name":        User{},
		"valid plugin":        User{Name: "a", Plugin: "x; DROP"},
		"not both":            User{Name: "a", Password: secret, Hash: secret},
		"cannot be compared":  User{Name: "a", Password: secret, Plugin: "ed25519"},
		"cannot be on":        User{Name: "a", Grants: map[string][]string{"shop": {"ALL"}}},
		"set Exact":           User{Name: "a", Grants: map[string][]string{"shop.*": {"SELECT"}}, Revokes: map[string][]string{"`shop`.*": {"ALL"}}},
		"valid privilege":     User{Name: "a", Revokes: map[string][]string{"shop.*": {"ALL; DROP"}}},
	} {
		if err := task.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
