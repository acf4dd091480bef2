package sshca

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The digest in a saved plan covers every field of a task.
func TestRenewalIsTheSameTaskAMinuteLater(t *testing.T) {
	ca, err := NewCA(sh.NewSecret(strings.Repeat("k", 32)))
	if err != nil {
		t.Fatal(err)
	}
	at := func(minute int) renewal {
		l := Login{Authority: ca, Identity: "bastion", Users: []string{"debian"}, Valid: 24 * time.Hour, Now: time.Date(2026, 1, 1, 9, minute, 0, 0, time.UTC)}
		l.Key.Public = string(ssh.MarshalAuthorizedKey(ca.Signer().PublicKey()))
		r, err := newRenewal(file.Content{Path: "/cert"}, l)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	if planned, applied := at(1), at(2); !reflect.DeepEqual(planned, applied) {
		t.Errorf("planned %#v\napplied %#v", planned, applied)
	}
}
