package mysql

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/internal/ask"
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
		"valid privilege":     User{Name: "a", Revokes: map[string][]string{"shop.*": {"ALL; DROP"}}},
	} {
		if err := task.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// answer is what the probe prints on MariaDB for an account with these grants.
func answer(grants ...string) string {
	text := ask.Answered + "version 10.11.0-MariaDB\naccount unix_socket \n"
	for _, g := range grants {
		text += "GRANT " + g + " TO `app`@`localhost`\n"
	}
	return text
}

func TestWhatPlanReports(t *testing.T) {
	type on = map[string][]string
	for want, c := range map[string]struct {
		user User
		got  string
	}{
		"keep it through DELETE on shop.*": {User{Revokes: on{"shop.t": {"DELETE"}}}, answer("DELETE ON `shop`.*")},
		"keeps DELETE on shop.t":           {User{Revokes: on{"shop.*": {"ALL"}}}, answer("DELETE ON `shop`.`t`")},
		"does not get SELECT on shop.*":    {User{Grants: on{"shop.*": {"SELECT"}}, Revokes: on{"shop.*": {"ALL"}}}, answer()},
		"[database-no-password]":           {User{Plugin: native}, answer()},
		"192.0.2.0/255.255.255.224":        {User{Host: "192.0.2.0/27"}, answer()},
	} {
		c.user.Name = "app"
		change, err := c.user.Plan(c.got)
		if !strings.Contains(fmt.Sprint(change.Warning, err), want) {
			t.Errorf("got %q and %v, want %q", change.Warning, err, want)
		}
	}
}

func TestGrantsPrecedeRevokes(t *testing.T) {
	u := User{Name: "app", Exact: true, Grants: map[string][]string{"shop.t": {"SELECT"}}}
	change, err := u.Plan(answer("ALL PRIVILEGES ON `shop`.*"))
	before, _, revokes := strings.Cut(string(change.Script()), "REVOKE ")
	if err != nil || !revokes || !strings.Contains(before, "GRANT SELECT") {
		t.Errorf("got %v:\n%s", err, change.Script())
	}
}
