package inventory

import "github.com/hashicorp/go-multierror"

// password reads an inline password. Value sources and templates are left to
// [Host.WithPasswords], so that the user is only prompted for passwords that a run needs.
func (r *variableReader) password(into *Password, names ...string) {
	for _, name := range names { // including overridden aliases
		if text, err := r.host.Vars[name].node.scalar(); err == nil {
			r.secrets.know(text)
		}
	}
	v, ok := r.lookup(names...)
	if !ok || v.node.isSource() || v.node.isTemplate() {
		return
	}
	r.check(v, decodeNode(v.node, (*string)(into)))
	r.secrets.know(string(*into))
}

// fetch reads a password from its source or template, unless it is already set.
func (r *variableReader) fetch(into *Password, names ...string) {
	v, ok := r.lookup(names...)
	if *into != "" || !ok || !v.node.isSource() && !v.node.isTemplate() {
		return
	}
	n, err := r.host.expand(v.name, v.node)
	if err == nil {
		n, err = r.secrets.open(n)
	}
	if err == nil {
		err = decodeNode(n, (*string)(into))
		r.secrets.know(string(*into))
	}
	r.check(v, err)
}

func (r *variableReader) multierror() *multierror.Error {
	return multierror.Append(nil, r.faults...)
}
