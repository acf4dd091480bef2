package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/config/sshargs"
	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// sshConnection is a connection that is being built from variables and ssh arguments.
type sshConnection struct {
	*Connection
	args  sshargs.Options
	alias string // the address before HostName replaces it
}

// sshArguments applies variables that contain ssh(1) arguments. As in ssh, the first
// value of a repeated option wins.
func (r *variableReader) sshArguments(c *sshConnection, variables ...string) {
	c.alias = c.Address
	for _, variable := range slices.Backward(variables) {
		v, ok := r.find(variable)
		if !ok {
			continue
		}
		var line string
		r.check(v, decode.Into(v.node, &line))
		for _, err := range c.read(v, line) {
			r.check(v, err)
		}
	}
}

// read applies a line of arguments to the connection.
func (c *sshConnection) read(v Value, line string) []error {
	a := &c.args
	a.Port, a.User, a.Via, a.Algorithms = c.Port, c.User, c.Via, c.Algorithms
	a.HostKeys, a.TrustNew, a.HostKeyAlias = string(c.HostKeys), c.TrustNew, c.HostKeyAlias
	a.IdentitiesOnly, a.ForwardAgent = c.IdentitiesOnly, c.ForwardAgent

	faults := a.Read(v.variable(), line)

	c.Port, c.User, c.Via, c.Algorithms = a.Port, a.User, a.Via, a.Algorithms
	c.HostKeys, c.TrustNew, c.HostKeyAlias = HostKeys(a.HostKeys), a.TrustNew, a.HostKeyAlias
	c.IdentitiesOnly, c.ForwardAgent = a.IdentitiesOnly, a.ForwardAgent
	return faults
}

// tokens returns a replacer for the tokens of ssh_config(5).
func (c *sshConnection) tokens(name string) *strings.Replacer {
	return sshargs.Target{Name: name, Address: c.Address, Port: c.Port, User: c.User, HostKeyAlias: c.HostKeyAlias}.Tokens()
}

// findFiles resolves the file paths of a host's connection.
func (r *variableReader) findFiles(c *sshConnection, name string) {
	tokens := sync.OnceValue(func() *strings.Replacer { return c.tokens(name) })
	r.passOptions(c, name)
	find := func(names []sshargs.File) [][]string {
		var all [][]string
		for _, f := range names {
			places, err := f.Places(tokens())
			r.checkAt(f.From, err)
			if err == nil {
				all = append(all, places)
			}
		}
		return all
	}
	for _, places := range find(c.args.Keys) {
		c.KeyFiles = append(c.KeyFiles, sshargs.Existing(places))
	}
	if c.args.KnownHosts != nil { // otherwise keep the program's value
		c.KnownHosts = slices.Concat(find(c.args.KnownHosts)...)
	}
	if c.args.GlobalKnownHosts != nil {
		c.GlobalKnownHosts = slices.Concat(find(c.args.GlobalKnownHosts)...)
	}
	if strings.Contains(c.args.Agent.Text, "/") {
		for _, places := range find([]sshargs.File{c.args.Agent}) {
			c.Agent = places[0]
		}
	} else if c.args.Agent.Text != "" {
		c.Agent = c.args.Agent.Text // none, or the name of a variable
	}
}

// passOptions sets the connection's Alias, SSHConfig and SSHOptions.
func (r *variableReader) passOptions(c *sshConnection, host string) {
	if c.args.HostName != "" && c.Alias == "" {
		alias := cmp.Or(c.alias, host)
		c.Alias = alias[strings.LastIndexByte(alias, '@')+1:]
	}
	if c.args.HasConfig() && r.mayRun(c.args.Config.From, c.args.Config.Text) { // the file may contain commands
		c.SSHConfig = r.locate(c.args.Config)
	} else if c.args.Config.Text != "" {
		c.SSHConfig = sshconfig.None
	}
	var all []SSHOption
	for _, o := range c.args.Passed {
		if o.RunsProgram() && !r.mayRun(o.From, o.Value) {
			continue
		}
		if o.NamesFile() && !strings.HasPrefix(sshargs.Unquote(o.Value), "%d") {
			o.Value = sshconfig.Quote(r.locate(sshargs.File{From: o.From, Text: sshargs.Unquote(o.Value)}))
		}
		all = append(all, SSHOption{Name: o.Name, Value: o.Value, Source: o.From.Place.Errorf("%s", o.From.Name).Error()})
	}
	for _, own := range c.SSHOptions { // set by a program
		if !slices.Contains(all, own) {
			all = append(all, own)
		}
	}
	c.SSHOptions = all
}

// locate returns the path of a file, with its tokens left in place.
func (r *variableReader) locate(f sshargs.File) string {
	places, err := f.Places(strings.NewReplacer())
	r.checkAt(f.From, err)
	if err != nil {
		return ""
	}
	return sshargs.Existing(places)
}

// mayRun reports whether the inventory may run programs; that of a saved plan may not
// always. If not, the host fails when it is used.
func (r *variableReader) mayRun(v sshargs.Variable, program string) bool {
	err := input.MayRun(r.env.Context(), program)
	if err != nil {
		r.checkAt(v, value.Unsupported(err))
	}
	return err == nil
}

// confine refuses the parts of a connection that reach into the control node.
func (r *variableReader) confine(c *sshConnection, host string) {
	r.confineOptions(c, host)
	for _, f := range slices.Concat(c.args.Keys, c.args.KnownHosts, c.args.GlobalKnownHosts, []sshargs.File{c.args.Agent}) {
		if f.Text != "" {
			r.checkAt(f.From, source.ErrConfined)
		}
	}
	if v, ok := r.lookup("ansible_connection"); ok && c.Kind == Local {
		r.check(v, source.ErrConfined)
	}
	if c.ForwardAgent {
		r.faults = append(r.faults, fmt.Errorf("host %s: ForwardAgent: %w", host, source.ErrConfined))
	}
}

// confineOptions is passOptions for an untrusted inventory. The default ssh_config files
// are off, too: through them, a host's name could start a command or get the agent.
func (r *variableReader) confineOptions(c *sshConnection, host string) {
	if c.args.HasConfig() {
		r.checkAt(c.args.Config.From, value.Unsupported(source.ErrConfined))
	}
	c.args.Config, c.SSHConfig = sshargs.File{}, cmp.Or(c.SSHConfig, sshconfig.None)
	c.args.Passed = slices.DeleteFunc(c.args.Passed, func(o sshargs.Option) bool {
		if o.UsesControlNode() {
			r.checkAt(o.From, value.Unsupported(source.ErrConfined))
		}
		// These would reveal the environment, or extend the program's timeout.
		return o.UsesControlNode() || o.Is("sendenv", "setenv", "connecttimeout", "connectionattempts")
	})
	r.passOptions(c, host)
}
