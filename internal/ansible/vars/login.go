package vars

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// LoginKeywords are the keywords of a task that concern its connection. A zero field is not
// written.
type LoginKeywords struct {
	Connection, RemoteUser   string
	Port                     int
	Become                   *bool
	BecomeUser, BecomeMethod string
	BecomeExe, BecomeFlags   string
}

// Login is how a task reaches its host, and as whom it runs there.
type Login struct {
	Host         inventory.Host // its Connection.Become agrees with the fields below
	Become       bool
	BecomeUser   string // "root" by default
	BecomeMethod string // "sudo" by default; it is for the caller to refuse unknown ones
}

// loginKey holds everything that a login depends on.
type loginKey struct {
	host          *inventory.Host
	set, fallback string
}

// layer returns the keywords as variables.
func (k LoginKeywords) layer() (l value.Layer) {
	add := func(name string, written bool, v any) {
		if written {
			l.Set(name, Written(v))
		}
	}
	add("ansible_connection", k.Connection != "", k.Connection)
	add("ansible_user", k.RemoteUser != "", k.RemoteUser)
	add("ansible_port", k.Port != 0, k.Port)
	add("ansible_become", k.Become != nil, k.Become != nil && *k.Become)
	add("ansible_become_user", k.BecomeUser != "", k.BecomeUser)
	add("ansible_become_method", k.BecomeMethod != "", k.BecomeMethod)
	add("ansible_become_exe", k.BecomeExe != "", k.BecomeExe)
	add("ansible_become_flags", k.BecomeFlags != "", k.BecomeFlags)
	return l
}

// Login returns the connection that the variables describe, or else the keywords, or else the
// flags and ansible.cfg. From then on, the view also has the keywords as ansible_user and so on.
func (v *View) Login(keywords LoginKeywords) (Login, error) {
	v.keywords = keywords
	set, faults := v.settings()
	for _, f := range faults {
		if !f.ofBecome() && !f.ofTransport() {
			return Login{}, f.err
		}
	}
	fallback := keywords.layer()
	key := loginKey{v.host, fingerprint(set), fingerprint(fallback)}
	login, ok := v.run.logins.get(key)
	var err error
	if !ok {
		login.Host, login.BecomeMethod, err = v.run.roster.Connect(v.host, set, fallback)
		become := login.Host.Connection.Become
		login.Become, login.BecomeUser = become.Enabled, cmp.Or(become.User, "root")
		login.Host.Connection.Become.Always = become.Enabled && v.run.config.Playbook.BecomeSameUser
		if err == nil {
			v.run.logins.set(key, login)
		}
	}
	for _, f := range faults { // a setting that is not used need not be defined
		if f.ofBecome() && login.Become || f.ofTransport() && f.concerns(login.Host.Connection.Kind) {
			return Login{}, f.err
		}
	}
	return login, err
}

// fault is the error of a connection variable.
type fault struct {
	name string
	err  error
}

func (f fault) ofBecome() bool {
	return slices.ContainsFunc([]string{"ansible_become_", "ansible_sudo_", "ansible_su_", "ansible_doas_"}, func(prefix string) bool {
		return strings.HasPrefix(f.name, prefix)
	})
}

func (f fault) ofTransport() bool {
	return !f.ofBecome() && !slices.Contains([]string{"ansible_connection", "ansible_become", "ansible_sudo", "hrun_state"}, f.name)
}

// concerns reports whether a kind of connection uses the variable, which is one of a transport.
func (f fault) concerns(kind inventory.Kind) bool {
	switch only := connkind.OfVariable(f.name); {
	case only != "":
		return string(kind) == only
	case connkind.Of(kind).Container:
		return !strings.HasPrefix(f.name, "ansible_ssh_") || !strings.HasSuffix(f.name, "_args")
	}
	return kind != inventory.Local
}

// settings returns the final values of the connection variables that are not simply what the
// inventory says. One that fails is null.
func (v *View) settings() (set value.Layer, faults []fault) {
	var own *View
	declares := v.state.connects || declaresSettings(v.scope.Params) || declaresSettings(v.scope.Play) || declaresSettings(v.scope.Defaults)
	for _, name := range v.run.settings {
		var d declaration
		ok := false
		if declares {
			d, ok = v.declared(name)
		} else if _, ok = v.host.Vars[name]; ok {
			d.node, d.listed = v.run.roster.Variable(v.host, name)
		}
		if !ok || d.listed && (!d.node.HasTemplate() || d.node.Place.File == "") {
			continue
		}
		if own == nil {
			own = v.fresh()
			own.login = true
		}
		got, err := own.evaluate(name, d)
		if err == nil {
			got, err = own.finish(got, finishing{})
		}
		if _, isMapping := got.(jinja.Mapping); isMapping && d.listed {
			continue // a value source, which only the inventory may read
		} else if isMapping {
			err = d.node.Place.Errorf("%s: it is a mapping; only an inventory can read a value source", name)
		}
		if err != nil {
			faults, got = append(faults, fault{name, err}), nil
		}
		n := Written(got)
		n.Place = d.node.Place
		if secret.IsCoreName(name) {
			v.run.secrets.add(n.Text)
		}
		set.Set(name, n)
	}
	return set, faults
}

func declaresSettings(mappings []value.Node) bool {
	for i := range mappings {
		pairs := mappings[i].Pairs
		for j := range pairs {
			if value.IsConnectionVariable(pairs[j].Key) {
				return true
			}
		}
	}
	return false
}

func fingerprint(l value.Layer) string {
	if len(l) == 0 {
		return ""
	}
	var all strings.Builder
	for _, e := range l {
		all.WriteString(e.Key)
		e.Value.Fingerprint(&all)
	}
	return all.String()
}

// WithoutLoginKeywords returns a view in which remote_user and connection do not stand in for their
// variables. Ansible evaluates those keywords, and the items of a loop, before they do.
func (v *View) WithoutLoginKeywords() *View {
	remoteUser, connection := v.loginKeywords()
	if remoteUser == nil && connection == nil {
		return v
	}
	c := v.fresh()
	c.scope.Magic = withoutLogin{v.scope.Magic.(Task)}
	return c
}

type withoutLogin struct{ Task }

func (withoutLogin) LoginKeywords() (remoteUser, connection *value.Node) { return nil, nil }

func (v *View) loginKeywords() (remoteUser, connection *value.Node) {
	if t, ok := v.scope.Magic.(Task); ok {
		return t.LoginKeywords()
	}
	return nil, nil
}

// keyword returns the text of a login keyword, or "" for nil.
func (v *View) keyword(n *value.Node) (string, error) {
	if n == nil {
		return "", nil
	}
	return v.WithoutLoginKeywords().Text(*n)
}

// connectionVariable returns a setting that is not declared under this name. As in Ansible, the
// task's own host has its settings under all their names.
func (v *View) connectionVariable(name string) (any, error) {
	if !strings.HasPrefix(name, "ansible_") || v.host.Name == "" {
		return jinja.Undefined{}, nil
	}
	if name == "ansible_python_interpreter" && roster.IsLocal(v.host.Name) && !v.listed() {
		return v.run.python(), nil
	}
	if v.foreign {
		return jinja.Undefined{}, nil
	}
	names := v.run.roster.Aliases(name)
	for _, alias := range slices.Backward(names) {
		if _, ok := v.declared(alias); ok && alias != name {
			return v.variable(alias)
		}
	}
	v.read.data = true
	c := v.host.Connection
	lacks := names[0] == "ansible_host" && cmp.Or(c.Address, v.host.Name) == v.host.Name ||
		names[0] == "ansible_user" && c.User == "" || names[0] == "ansible_port" && c.Port == 0
	if delegate := v.scope.Delegate; lacks && delegate != "" && delegate != v.host.Name {
		return v.run.View(delegate, v.run.State(delegate), v.scope).variable(name)
	}
	switch names[0] {
	case "ansible_host":
		return cmp.Or(c.Address, v.host.Name), nil
	case "ansible_connection":
		_, keyword := v.loginKeywords()
		written, err := v.keyword(keyword)
		return cmp.Or(written, v.keywords.Connection, string(c.Kind), "ssh"), err
	case "ansible_user":
		keyword, _ := v.loginKeywords()
		written, err := v.keyword(keyword)
		if user := cmp.Or(written, v.keywords.RemoteUser, c.User); user != "" || err != nil {
			return user, err
		}
	case "ansible_port":
		if port := cmp.Or(v.keywords.Port, c.Port); port != 0 {
			return int64(port), nil
		}
	case "ansible_private_key_file":
		if len(c.KeyFiles) > 0 {
			return c.KeyFiles[0], nil
		}
	}
	return jinja.Undefined{}, nil
}
