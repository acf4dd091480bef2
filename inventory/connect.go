package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// connect sets a host's connection from its variables and returns any errors.
// Unsupported settings are only reported when the host is used.
func connect(h *Host) []error {
	r := &variableReader{vars: h.Vars, secrets: h.secrets}
	c := &sshConnection{Connection: &h.Connection}
	// ssh uses the first value of a repeated option, so apply these in the reverse order of
	// Ansible's ssh command line.
	r.sshArguments(c, "ansible_ssh_common_args", "ansible_ssh_extra_args")
	r.kind(&c.Kind)
	r.text(&c.Address, hostAddress...)
	r.port(&c.Port, "ansible_port", "ansible_ssh_port")
	r.text(&c.User, "ansible_user", "ansible_ssh_user")
	r.keyFile(c, "ansible_private_key_file", "ansible_ssh_private_key_file")
	r.hostKeyChecking(&c.HostKeys, "ansible_host_key_checking", "ansible_ssh_host_key_checking")
	r.sshArguments(c, "ansible_ssh_args")
	if c.hostName != "" { // HostName overrides ssh's destination
		c.Address = c.tokens(h.Name).Replace(c.hostName)
	}
	r.splitAddress(c.Connection, h.Name)
	if h.keeper().confined {
		r.confine(c, h.Name)
	} else {
		r.findFiles(c, h.Name)
	}
	r.password(&c.Password, loginPassword...)
	r.password(&c.PrivateKey, privateKey...)
	r.password(&c.Passphrase, passphrase...)
	r.authorities(c.Connection, "hrun_ssh_ca")
	r.become(&c.Become)
	r.text(&c.State, "hrun_state")
	if v, ok := r.find("hrun_via"); ok {
		r.check(v, decodeWords(v.node, &c.Via))
	}
	if v, ok := r.find("hrun_address"); ok {
		r.check(v, decodeNode(v.node, &h.Address))
	}
	r.misspelt()
	h.unfit = r.unfit
	return r.faults
}

// decodeWords decodes a list or a comma-separated string.
func decodeWords(n node, into *[]string) error {
	if n.kind != text || strings.HasPrefix(n.text, "[") {
		return decodeNode(n, into)
	}
	*into = nil
	for _, word := range strings.Split(n.text, ",") {
		if word = strings.TrimSpace(word); word != "" {
			*into = append(*into, word)
		}
	}
	return nil
}

// variableReader reads the variables that the inventory itself understands.
type variableReader struct {
	vars    Vars
	secrets *keeper
	faults  []error
	unfit   []unfit
}

// paramiko lists the extra aliases that apply with ansible_connection=paramiko.
var paramiko = map[string][]string{
	"ansible_host":              {"ansible_paramiko_host"},
	"ansible_port":              {"ansible_paramiko_port"},
	"ansible_user":              {"ansible_paramiko_user"},
	"ansible_password":          {"ansible_paramiko_pass", "ansible_paramiko_password"},
	"ansible_private_key_file":  {"ansible_paramiko_private_key_file"},
	"ansible_host_key_checking": {"ansible_paramiko_host_key_checking"},
}

// find is like lookup, but decrypts the value.
func (r *variableReader) find(names ...string) (Value, bool) {
	v, ok := r.lookup(names...)
	if v.node.kind == vault {
		opened, err := r.secrets.open(v.node)
		if err != nil {
			r.check(v, unsupported{err})
			return Value{}, false
		}
		v.node = opened
	}
	return v, ok
}

// lookup takes a variable's name followed by its aliases, and returns the last one that
// is set, because Ansible prefers older aliases. Values from -e always override the
// inventory.
func (r *variableReader) lookup(names ...string) (found Value, ok bool) {
	if len(names) > 0 && strings.HasPrefix(strings.TrimPrefix(r.vars["ansible_connection"].node.text, "ansible.builtin."), "paramiko") {
		names = slices.Concat(names, paramiko[names[0]])
	}
	for _, name := range names {
		v := r.vars[name]
		if v.node.kind == null || found.node.place.extra && !v.node.place.extra {
			continue
		}
		v.name = name
		found, ok = v, true
	}
	return found, ok
}

func (r *variableReader) text(into *string, names ...string) {
	v, ok := r.find(names...)
	if !ok {
		return
	}
	err := decodeNode(v.node, into)
	if errors.As(err, new(unsupported)) {
		*into = v.node.text // so that no recipe takes the host for one without an address
	}
	r.check(v, err)
}

// splitAddress extracts the user from an address such as me@192.0.2.1, or from the
// host's name if it has no address. As in ssh, an explicit user takes precedence.
func (r *variableReader) splitAddress(c *Connection, name string) {
	v, ok := r.lookup(hostAddress...)
	if !ok {
		at := strings.LastIndexByte(name, '@')
		user, host := name[:max(0, at)], name[at+1:]
		if address, port, err := splitPort(host); err == nil && port != 0 { // a script has such names
			host, c.Port = address, cmp.Or(c.Port, port)
		}
		if host != name && c.Kind == SSH {
			c.User, c.Address = cmp.Or(c.User, user), cmp.Or(c.Address, host)
		}
		return
	}
	if at := strings.LastIndexByte(c.Address, '@'); at >= 0 {
		c.User, c.Address = cmp.Or(c.User, c.Address[:at]), c.Address[at+1:]
	}
	if _, port, err := splitPort(c.Address); err == nil && port != 0 {
		r.check(v, unsupported{fmt.Errorf("%q has a port, which belongs in ansible_port", c.Address)})
	}
}

// keyFile adds the private key that a variable names.
func (r *variableReader) keyFile(c *sshConnection, names ...string) {
	if v, ok := r.find(names...); ok {
		var file string
		err := decodeNode(v.node, &file)
		r.check(v, err)
		if err == nil {
			c.keys = slices.Insert(c.keys, 0, fileName{v, file})
		}
	}
}

func (r *variableReader) boolean(into *bool, names ...string) {
	if v, ok := r.find(names...); ok {
		r.check(v, decodeNode(v.node, into))
	}
}

func (r *variableReader) port(into *int, names ...string) {
	v, ok := r.find(names...)
	if !ok {
		return
	}
	err := decodeNode(v.node, into)
	if err == nil && (*into < 1 || *into > 65535) {
		err = fmt.Errorf("%d is not between 1 and 65535", *into)
	}
	r.check(v, err)
}

// authorities reads the secret names of the SSH CAs; the first one signs. An empty list
// overrides a group's CAs.
func (r *variableReader) authorities(c *Connection, name string) {
	v, ok := r.find(name)
	if !ok {
		return
	}
	var all []string
	err := decodeWords(v.node, &all)
	for i, word := range all {
		switch {
		case err != nil:
		case !plainWord.MatchString(word):
			err = fmt.Errorf("%q is not a valid secret name; use a word such as ssh-ca", word)
		case slices.Contains(all[:i], word):
			err = fmt.Errorf("%q is listed twice", word)
		}
	}
	if r.check(v, err); err == nil && len(all) > 0 {
		c.Authority, c.Trusted = all[0], all[1:]
	}
}

var plainWord = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

func (r *variableReader) kind(into *Kind) {
	v, ok := r.find("ansible_connection")
	if !ok {
		return
	}
	var name string
	err := decodeNode(v.node, &name)
	if err == nil {
		switch strings.TrimPrefix(name, "ansible.builtin.") {
		case "ssh", "smart", "paramiko", "paramiko_ssh":
			*into = SSH
		case "local":
			*into = Local
		default:
			*into = Kind(name)
			err = unsupported{fmt.Errorf("connection %q is not supported; use ssh or local", name)}
		}
	}
	r.check(v, err)
}

func (r *variableReader) hostKeyChecking(into *HostKeys, names ...string) {
	checking := true
	if r.boolean(&checking, names...); !checking {
		*into = Off
	}
}

func (r *variableReader) become(into *Become) {
	r.boolean(&into.Enabled, "ansible_sudo", "ansible_become") // Ansible no longer knows the first
	r.text(&into.User, "ansible_become_user", "ansible_sudo_user")
	r.password(&into.Password, becomePassword...)
	method := "sudo"
	r.text(&method, "ansible_become_method")
	if v, ok := r.find("ansible_become_method"); ok && strings.TrimPrefix(method, "ansible.builtin.") != "sudo" {
		r.check(v, unsupported{fmt.Errorf("method %q is not supported; use sudo", method)})
	}
}

// misspelt rejects unknown hrun_ variables. Unknown Ansible variables are allowed.
func (r *variableReader) misspelt() {
	known := []string{"hrun_via", "hrun_address", "hrun_ssh_ca", "hrun_state"}
	for _, name := range r.vars.Names() {
		if strings.HasPrefix(name, "hrun_") && !slices.Contains(known, name) {
			r.faults = append(r.faults, r.vars[name].node.place.faultf("unknown variable %q%s", name, suggestion(nearest(name, known))))
		}
	}
}

func portNode(port int, at place) node {
	return node{place: at, kind: number, text: strconv.Itoa(port)}
}
