package inventory

import "github.com/hashicorp/go-multierror"

// The names of variables, see [variableReader.lookup].
var (
	hostAddress    = []string{"ansible_host", "ansible_ssh_host"}
	loginPassword  = []string{"ansible_password", "ansible_ssh_pass", "ansible_ssh_password"}
	privateKey     = []string{"ansible_private_key", "ansible_ssh_private_key"}
	passphrase     = []string{"ansible_private_key_passphrase", "ansible_ssh_private_key_passphrase"}
	becomePassword = []string{"ansible_become_password", "ansible_become_pass", "ansible_sudo_pass"}
)

// password reads an inline password. Value sources are left to [Host.WithPasswords], so
// that the user is only prompted for passwords that a run needs.
func (r *variableReader) password(into *Password, names ...string) {
	for _, name := range names { // including overridden aliases
		if text, err := r.vars[name].node.scalar(); err == nil {
			r.secrets.know(text)
		}
	}
	v, ok := r.lookup(names...)
	if !ok || v.node.isSource() {
		return
	}
	r.check(v, decodeNode(v.node, (*string)(into)))
	r.secrets.know(string(*into))
}

// fetch reads a password from its source, unless it is already set.
func (r *variableReader) fetch(into *Password, names ...string) {
	v, ok := r.lookup(names...)
	if *into != "" || !ok || !v.node.isSource() {
		return
	}
	opened, err := r.secrets.open(v.node)
	if err == nil {
		*into = Password(opened.text)
	}
	r.check(v, err)
}

func (r *variableReader) multierror() *multierror.Error {
	return multierror.Append(nil, r.faults...)
}
