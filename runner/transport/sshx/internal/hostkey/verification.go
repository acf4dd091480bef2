package hostkey

import (
	"context"
	"errors"
	"os"
	"sync"
	"sync/atomic"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshkey"
)

// Verification checks the host key of one connection. A host that is met for the first
// time may be an impostor: it gets no password, unless accept-new was asked for by name.
type Verification struct {
	checker   *Checker
	host      string // inventory name
	passwords bool   // the host may ask for a login or sudo password

	unconfirmed ssh.PublicKey // the host's key, if no user has confirmed it; set by the first key exchange
	changed     atomic.Bool

	recording sync.Once
	recorded  error
}

// Begin returns the verification for a connection to the inventory host. passwords says
// that there is a login or sudo password for it.
func (k *Checker) Begin(host string, passwords bool) *Verification {
	return &Verification{checker: k, host: host, passwords: passwords}
}

// Check is the callback of the handshake, and of each later exchange of keys.
func (v *Verification) Check(ctx context.Context, key ssh.PublicKey) error {
	keys := v.checker
	key, err := keys.rules.check(key)
	switch {
	case err != nil:
		return err
	case keys.pinned != nil:
		return keys.comparePinned(sshkey.Plain(key))
	case keys.policy == inventory.Off:
		return nil
	case v.unconfirmed != nil && sshkey.Equal(v.unconfirmed, sshkey.Plain(key)):
		return nil
	case v.unconfirmed != nil:
		return errors.New("the host key has changed since the last connection")
	}
	err = keys.compare(key)
	key = sshkey.Plain(key)
	var unknown *transport.HostKeyError
	switch {
	case err == nil && keys.isNew(key):
		v.unconfirmed = key
		return nil
	case keys.lenient && errors.As(err, &unknown) && unknown.Line != 0 && !v.passwords:
		v.changed.Store(true)
		return nil
	case err == nil, keys.policy != inventory.AcceptNew, !errors.As(err, &unknown), unknown.Line != 0:
		return err
	}
	v.unconfirmed = key
	if !keys.trustNew && v.passwords {
		return nil // it is only recorded if it wants no password: the next run would send that
	}
	return v.Record(ctx)
}

// Record puts the key of a host that was unknown on record.
func (v *Verification) Record(ctx context.Context) error {
	v.recording.Do(func() {
		if v.unconfirmed == nil || v.checker.lenient && v.checker.files[0] == os.DevNull {
			return
		}
		var added bool
		added, v.recorded = v.checker.record(v.unconfirmed)
		if added {
			e := v.Refusal()
			transport.TellNewHostKey(ctx, transport.NewHostKey{Host: v.host, Name: e.Host, Type: e.Type, Fingerprint: e.Got, File: e.File})
		}
	})
	if v.checker.lenient && errors.As(v.recorded, new(*FileError)) {
		return nil
	}
	return v.recorded
}

// Trusted reports whether the host may get passwords.
func (v *Verification) Trusted() bool { return v.unconfirmed == nil || v.checker.trustNew }

// Refusal is the error of a host that wants a password and gets none.
func (v *Verification) Refusal() *transport.UnknownHostError {
	return v.checker.refusal(v.unconfirmed)
}

func (k *Checker) refusal(key ssh.PublicKey) *transport.UnknownHostError {
	return &transport.UnknownHostError{Host: recordName(k.host, k.port), File: k.files[0], Type: key.Type(), Got: ssh.FingerprintSHA256(key)}
}

// Changed reports whether the key differs from the recorded one, which ssh_config tolerates.
func (v *Verification) Changed() bool { return v.changed.Load() }
