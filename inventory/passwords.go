package inventory

import (
	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/value/decode"
)

// WithPasswords returns the host with the passwords that its connection needs read from
// their sources or templates. Passwords that are already set are kept.
//
// It returns an error if a connection variable is unsupported or its template fails.
// Each line of the error starts with a file and line number.
func (h Host) WithPasswords() (Host, error) {
	r := &variableReader{host: &h, env: h.environment(), faults: h.obstacles()}
	if h.Connection.Kind == SSH {
		r.fetch(&h.Connection.Password, loginPassword...)
		r.fetch(&h.Connection.PrivateKey, privateKey...)
		r.fetch(&h.Connection.Passphrase, passphrase...)
	}
	if h.Connection.Kind == Kubectl {
		r.fetch(&h.Connection.Container.Token, kubectlToken...)
	}
	if h.Connection.Become.Enabled {
		r.fetch(&h.Connection.Become.Password, h.Connection.Become.names("pass")...)
	}
	for _, u := range r.unsupported {
		r.faults = append(r.faults, u.err)
	}
	return h, joinFaults(r.multierror())
}

// password reads an inline password. Value sources and templates are left to
// [Host.WithPasswords], so that the user is only prompted for passwords that a run needs.
func (r *variableReader) password(into *Password, names ...string) {
	r.conceal(names...) // including overridden aliases
	v, ok := r.lookup(names...)
	if !ok || v.node.IsSource() || v.node.IsTemplate() {
		return
	}
	r.check(v, decode.Into(v.node, (*string)(into)))
	r.env.Secrets.Add(string(*into))
}

// conceal has the values of variables masked.
func (r *variableReader) conceal(names ...string) {
	for _, name := range names {
		if text, err := r.host.Vars[name].node.Scalar(); err == nil {
			r.env.Secrets.Add(text)
		}
	}
}

// fetch reads a password from its source or template, unless it is already set.
func (r *variableReader) fetch(into *Password, names ...string) {
	v, ok := r.lookup(names...)
	if *into != "" || !ok || !v.node.IsSource() && !v.node.IsTemplate() {
		return
	}
	n, err := r.host.expand(v.name, v.node)
	if err == nil {
		n, err = r.env.Open(n)
	}
	if err == nil {
		err = decode.Into(n, (*string)(into))
		r.env.Secrets.Add(string(*into))
	}
	r.check(v, err)
}

func (r *variableReader) multierror() *multierror.Error {
	return multierror.Append(nil, r.faults...)
}
