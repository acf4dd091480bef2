package plan

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/atomicfile"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// FormatError says that a plan is of a format that this version does not read.
type FormatError struct {
	Path   string
	Format int
	Hrun   string // the version that made it
}

func (e *FormatError) Error() string {
	return fmt.Sprintf("plan %s has format %d (made by hrun %s), and this hrun reads formats 1 to %d: plan again", e.Path, e.Format, e.Hrun, Format)
}

// digests is the version of what digests are made of. Those of version 1, which
// files do not name, hold hrun's own scripts, which the next release does not
// share. Those of versions 2 and 3 hold secrets that are masked now. Version 5
// has the digests of version 4, and diffs that show the mode and owner of new files.
// Version 6 adds the steps around a rolling update to the digest of its marker.
const digests = 6

// file is a plan as it is written.
type file struct {
	Plan
	Digests int    `json:"digests"`
	MAC     string `json:"mac,omitempty"` // see [Signature]
}

// Is reports whether the path is a regular file that starts like a plan. It does not
// validate the content.
func Is(path string) bool { return planinput.IsPlan(path) }

// Read reads a plan without checking its signature. Unknown fields are errors.
// Digests of an incompatible version are dropped, so only the diffs of such a plan are
// compared.
func Read(path string) (Plan, error) {
	p, _, err := ReadSigned(path)
	return p, err
}

// ReadSigned is like [Read], and also returns the plan's signature.
func ReadSigned(path string) (Plan, Signature, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return Plan{}, Signature{}, fmt.Errorf("reading a plan: %w", err)
	}
	text = input.Text(text) // the signature survives a checkout that converts line ends
	var head struct {
		Format int    `json:"hrun_plan"`
		Hrun   string `json:"hrun"`
	}
	if err := json.Unmarshal(text, &head); err != nil {
		return Plan{}, Signature{}, fmt.Errorf("plan %s: %w", path, err)
	}
	if head.Format < 1 || head.Format > Format {
		return Plan{}, Signature{}, &FormatError{path, head.Format, head.Hrun}
	}
	var p file
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&p); err != nil {
		return Plan{}, Signature{}, fmt.Errorf("plan %s: %w", path, err)
	}
	for i := range p.Tasks {
		p.Tasks[i].terse, p.Tasks[i].inexact = p.Digests < 5, p.Format < 4
		if p.Digests < 4 || p.Digests > digests || p.Digests < 6 && strings.HasPrefix(p.Tasks[i].Task, "turn at ") {
			p.Tasks[i].Digest = ""
		}
	}
	return p.Plan, signatureOf(text, p.MAC), nil
}

// Write atomically writes the plan, unsigned, to a file with mode 0600. It masks what looks like
// a secret in its tasks, such as a private key.
func (p Plan) Write(path string) error { return p.WriteSigned(path, sh.Secret{}) }

// WriteSigned is like [Plan.Write], and signs the plan unless the key is empty.
func (p Plan) WriteSigned(path string, key sh.Secret) (err error) {
	text, err := json.MarshalIndent(file{Plan: p.Keyed(key).stored(), Digests: digests}, "", "  ")
	if err != nil {
		return fmt.Errorf("writing a plan: %w", err)
	}
	if !key.IsZero() {
		text = sign(text, key)
	}
	err = atomicfile.Write(path, append(text, '\n'), atomicfile.Options{Prefix: ".plan-", Sync: true})
	if err != nil {
		return fmt.Errorf("writing a plan: %w", err)
	}
	return nil
}
