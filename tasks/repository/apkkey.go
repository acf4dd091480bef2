package repository

import (
	"encoding/pem"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// APKKey installs a trusted apk signing key as /etc/apk/keys/NAME.
type APKKey struct {
	// Name is the file name. Signatures refer to it, so it must be the key's
	// published name, such as "toys@example.org-5243ef4b.rsa.pub".
	Name string

	Key    string // RSA public key in PEM format
	Absent bool   // remove the file; only Name may be set
}

var (
	_ tasks.Task    = APKKey{}
	_ tasks.Sampler = APKKey{}
)

// String returns "apk key NAME".
func (k APKKey) String() string { return "apk key " + k.Name }

// Path returns the path of the file.
func (k APKKey) Path() string { return "/etc/apk/keys/" + k.Name }

func (k APKKey) file() file.Part {
	return file.Content{Path: k.Path(), Body: strings.TrimSpace(k.Key) + "\n", Mode: 0o644, Owner: "root:root"}.Unless(k.Absent)
}

// Probe prints the state of the file.
func (k APKKey) Probe() sh.Script { return k.file().Probe() }

// Question implements [tasks.Questioner].
func (k APKKey) Question() tasks.Question { return tasks.QuestionOf(k.file()) }

// Plan compares the file.
func (k APKKey) Plan(got string) (tasks.Change, error) { return k.file().Plan(got) }

// Sample simulates a host without the file.
func (k APKKey) Sample() (before, after string) { return k.file().Sample() }

// Validate checks the name and the key.
func (k APKKey) Validate() error {
	block, rest := pem.Decode([]byte(k.Key))
	switch {
	case !strings.HasSuffix(k.Name, ".rsa.pub") || k.Name[0] == '.' || strings.ContainsAny(k.Name, "/ \t\r\n\x00"):
		return fmt.Errorf("repository: %q is not a valid apk key name: want a file name that ends in .rsa.pub", k.Name)
	case k.Absent && k.Key != "":
		return errors.New("repository: an absent key can only have a Name")
	case k.Absent:
		return nil
	case block == nil || len(strings.TrimSpace(string(rest))) > 0:
		return errors.New("repository: Key must be a single PEM public key")
	case block.Type != "PUBLIC KEY":
		return fmt.Errorf("repository: the Key is a %s: want a PUBLIC KEY", block.Type)
	}
	return nil
}
