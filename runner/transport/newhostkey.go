package transport

import "context"

// NewHostKey is a host key that was recorded on first contact.
type NewHostKey struct {
	Host        string // inventory name, also of a bastion
	Name        string // that it is on record for, such as [192.0.2.1]:2222
	Type        string // such as ssh-ed25519
	Fingerprint string // SHA256:...
	File        string // known_hosts file that it was added to
}

type newHostKeys struct{}

// WithNewHostKeys returns a context that makes a [Dialer], and the first shell of a
// [Conn], call f with each host key that they record. F may be called concurrently.
func WithNewHostKeys(ctx context.Context, f func(NewHostKey)) context.Context {
	return context.WithValue(ctx, newHostKeys{}, f)
}

// TellNewHostKey is for transports: it calls the function of [WithNewHostKeys].
func TellNewHostKey(ctx context.Context, k NewHostKey) {
	if f, ok := ctx.Value(newHostKeys{}).(func(NewHostKey)); ok {
		f(k)
	}
}
