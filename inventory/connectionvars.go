package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/config/hostrange"
	"github.com/hrun-dev/hrun/internal/config/sshargs"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// connect sets a host's connection from its variables and returns any errors.
// Unsupported settings are only reported when the host is used.
func connect(h *Host) []error {
	r := &variableReader{host: h, env: h.env}
	c := &sshConnection{Connection: &h.Connection}
	r.kind(&c.Kind)
	r.sshProgram(c)
	// ssh uses the first value of a repeated option, so apply these in the reverse order of
	// Ansible's ssh command line.
	r.sshArguments(c, "ansible_ssh_common_args", "ansible_ssh_extra_args")
	r.text(&c.Address, hostAddress...)
	r.port(&c.Port, loginPort...)
	r.text(&c.User, loginUser...)
	r.keyFile(c, loginKeyFile...)
	r.hostKeyChecking(c.Connection)
	r.sshArguments(c, "ansible_ssh_args")
	if c.args.HostName != "" { // HostName overrides ssh's destination
		c.Address = c.tokens(h.Name).Replace(c.args.HostName)
	}
	r.splitAddress(c.Connection, h.Name)
	r.container(c.Connection)
	if h.environment().Confined {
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
		r.check(v, decode.Into(v.node, &h.Address))
	}
	r.boolean(new(bool), "hrun_check_commands") // only validated here; playbooks read it
	r.boolean(new(bool), "hrun_refuse_foreign_links")
	r.boolean(new(bool), warning.StrictVariable)
	r.text(new(string), "hrun_record") // a boolean or a name
	r.acceptedWarnings()
	r.misspelt()
	h.unsupported = r.unsupported
	return r.faults
}

// decodeWords decodes a list or a comma-separated string.
func decodeWords(n value.Node, into *[]string) error {
	if n.Kind != value.Text && n.Kind != value.Verbatim || strings.HasPrefix(n.Text, "[") {
		return decode.Into(n, into)
	}
	*into = nil
	for _, word := range strings.Split(n.Text, ",") {
		word = strings.TrimSpace(word)
		if word != "" {
			*into = append(*into, word)
		}
	}
	return nil
}

// variableReader reads the variables that the inventory itself understands.
type variableReader struct {
	host        *Host
	env         *environment
	faults      []error
	unsupported []unsupportedSetting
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

// find is like lookup, but evaluates and decrypts the value. If that fails, it returns
// the value as it is written, and false.
func (r *variableReader) find(names ...string) (Value, bool) {
	v, ok := r.lookup(names...)
	if !ok {
		return v, false
	}
	n, err := r.host.expand(v.name, v.node)
	if _, encrypted := n.Ciphertext(); encrypted || err == nil && v.node.IsTemplate() { // "{{ user }}" may stand for a value source
		n, err = r.env.Open(n)
	}
	if err != nil {
		r.check(v, value.Unsupported(err))
		return v, false
	}
	v.node = n
	return v, n.Kind != value.Null
}

// lookup takes a variable's name followed by its aliases, and returns the last one that
// is set, because Ansible prefers older aliases. Values from -e always override the
// inventory, and the [Config] never does.
func (r *variableReader) lookup(names ...string) (found Value, ok bool) {
	if len(names) > 0 && strings.HasPrefix(strings.TrimPrefix(r.host.Vars["ansible_connection"].node.Text, "ansible.builtin."), "paramiko") {
		names = slices.Concat(names, paramiko[names[0]])
	}
	for _, name := range names {
		v := r.host.Vars[name]
		if v.node.Kind == value.Null || found.node.Place.Extra && !v.node.Place.Extra {
			continue
		}
		v.name = name
		found, ok = v, true
	}
	for _, name := range slices.Backward(names) {
		if n, set := r.env.from.Config.defaults.Connection.Get(name); set && !ok {
			return newValue(name, n), true
		}
	}
	return found, ok
}

func (r *variableReader) text(into *string, names ...string) {
	if v, ok := r.find(names...); ok {
		r.check(v, decode.Into(v.node, into))
	} else if v.node.IsTemplate() {
		*into = v.node.Text // so that no recipe takes the host for one without an address
	}
}

// splitAddress extracts the user from an address such as me@192.0.2.1, or from the
// host's name if it has no address. As in ssh, an explicit user takes precedence.
func (r *variableReader) splitAddress(c *Connection, name string) {
	v, ok := r.lookup(hostAddress...)
	if !ok {
		at := strings.LastIndexByte(name, '@')
		user, host := name[:max(0, at)], name[at+1:]
		if address, port, err := hostrange.SplitPort(host); err == nil && port != 0 { // a script has such names
			host, c.Port = address, cmp.Or(c.Port, port)
		}
		if host != name && c.Kind == SSH {
			c.User, c.Address = cmp.Or(c.User, user), cmp.Or(c.Address, host)
		}
		return
	}
	if v.node.IsTemplate() && c.Address == v.node.Text {
		return // its error is recorded
	}
	if v.node.IsTemplate() && c.Address == "" { // the host's name may be another machine
		r.check(v, value.Unsupported(errors.New("the result of its template is empty")))
	}
	if user, address, found := strings.CutLast(c.Address, "@"); found {
		c.User, c.Address = cmp.Or(c.User, user), address
	}
	if _, port, err := hostrange.SplitPort(c.Address); err == nil && port != 0 {
		r.check(v, value.Unsupported(fmt.Errorf("%q has a port, which belongs in ansible_port", c.Address)))
	}
}

// keyFile adds the private key that a variable names.
func (r *variableReader) keyFile(c *sshConnection, names ...string) {
	if v, ok := r.find(names...); ok {
		var file string
		err := decode.Into(v.node, &file)
		r.check(v, err)
		if err == nil && file != "" {
			c.args.Keys = slices.Insert(c.args.Keys, 0, sshargs.File{From: v.variable(), Text: file})
		}
	}
}

func (r *variableReader) boolean(into *bool, names ...string) {
	if v, ok := r.find(names...); ok {
		r.check(v, decode.Into(v.node, into))
	}
}

func (r *variableReader) port(into *int, names ...string) {
	v, ok := r.find(names...)
	if !ok {
		return
	}
	err := decode.Into(v.node, into)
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
		case !plainWord().MatchString(word):
			err = fmt.Errorf("%q is not a valid secret name; use a word such as ssh-ca", word)
		case slices.Contains(all[:i], word):
			err = fmt.Errorf("%q is listed twice", word)
		}
	}
	r.check(v, err)
	if err == nil && len(all) > 0 {
		c.Authority, c.Trusted = all[0], all[1:]
	}
}

var plainWord = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

func (r *variableReader) kind(into *Kind) {
	v, ok := r.find("ansible_connection")
	if !ok {
		return
	}
	var name string
	err := decode.Into(v.node, &name)
	switch known := connkind.Of(name).Name; {
	case err != nil:
	case name == "":
		err = value.Unsupported(errors.New("it is empty; use " + connkind.Listed))
	case known == "":
		*into = Kind(name)
		err = value.Unsupported(connkind.Unsupported(name))
	case known == "ssh":
		*into = SSH
	default:
		*into = Kind(known)
	}
	r.check(v, err)
}

func (r *variableReader) hostKeyChecking(c *Connection) {
	if v, _ := r.lookup(hostKeyChecking...); v.node.Place.Config && (c.HostKeys != AcceptNew || c.TrustNew) {
		return // a general default must not weaken a policy that was chosen for this host
	}
	checking := true
	r.boolean(&checking, hostKeyChecking...)
	if !checking {
		c.HostKeys = Off
	}
}

// acceptedWarnings rejects the names of warnings that do not exist.
func (r *variableReader) acceptedWarnings() {
	v, ok := r.find(warning.Variable)
	if !ok {
		return
	}
	var names []string
	r.check(v, decodeWords(v.node, &names))
	for _, name := range names {
		r.check(v, warning.Check(name))
	}
}

// misspelt rejects unknown hrun_ variables. Unknown Ansible variables are allowed.
func (r *variableReader) misspelt() {
	known := []string{
		"hrun_via", "hrun_address", "hrun_ssh_ca", "hrun_state", "hrun_queue", "hrun_check_commands", "hrun_refuse_foreign_links",
		"hrun_record", "hrun_ssh_client", warning.Variable, warning.StrictVariable,
	}
	var unknown []string
	for name := range r.host.Vars {
		if strings.HasPrefix(name, "hrun_") && !slices.Contains(known, name) {
			unknown = append(unknown, name)
		}
	}
	slices.Sort(unknown)
	for _, name := range unknown {
		r.faults = append(r.faults, r.host.Vars[name].node.Place.Errorf("unknown variable %q%s", name, spelling.Suggestion(spelling.Nearest(name, known))))
	}
}

func portNode(port int, at value.Place) value.Node {
	return value.Node{Place: at, Kind: value.Number, Text: strconv.Itoa(port)}
}
