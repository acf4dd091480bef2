package inventory

import "github.com/hrun-dev/hrun/internal/secret"

// Connection describes how to reach a host. The zero value is SSH to the host's name on
// port 22, as the current user. ssh_config(5) fills in the fields that are zero.
type Connection struct {
	Kind       Kind
	Address    string   // name or address to dial, as seen from the last hop; empty means the host's name
	Port       int      // 0 means 22
	User       string   // login name; empty means the current user
	Password   Password // empty means keys only
	KeyFiles   []string // private key files, "~" expanded; empty means the agent and default keys, unless Authority is set
	PrivateKey Password // contents of a private key, offered in addition to KeyFiles
	Passphrase Password // decrypts PrivateKey; empty if it is not encrypted
	Authority  string   // name of the secret with the SSH CA key that signs each login; empty means none
	Trusted    []string // other SSH CAs that the host should trust, during a rotation
	KnownHosts []string // the user's known_hosts files; new keys go to the first; empty means ~/.ssh/known_hosts and known_hosts2
	HostKeys   HostKeys // how the host's key is checked
	TrustNew   bool     // AcceptNew was chosen explicitly, so new hosts may be sent passwords

	// GlobalKnownHosts are read-only, system-wide known_hosts files; empty means
	// /etc/ssh/ssh_known_hosts and ssh_known_hosts2.
	GlobalKnownHosts []string

	HostKeyAlias   string     // the host's name in known_hosts; empty means its address and port
	IdentitiesOnly bool       // only offer agent keys that match a key file
	Agent          string     // agent socket, "none", or $NAME of an environment variable; empty means $SSH_AUTH_SOCK
	ForwardAgent   bool       // let programs on the host, such as git, use the agent
	Algorithms     Algorithms // algorithms to offer

	SSHConfig  string      // the ssh_config file, as for ssh -F; "none" means no file, empty the default files
	SSHOptions []SSHOption // override that file, but not the other fields; the first value of an option wins
	Alias      string      // the name to look up in that file, whose HostName is then ignored; empty means Address

	// SSHProgram is the ssh(1) of the control node that logs in; empty means hrun's own client.
	SSHProgram string `json:",omitempty"`

	// Via is the full chain of bastions, outermost first; empty means direct. Each entry is
	// an inventory host or, failing that, [user@]host[:port] as for ssh -J.
	Via []string

	// Container applies to the kinds from Docker to Kubectl, where Address is the container's name
	// and an empty User is its default user. hrun's own dialer for them ignores Via.
	Container Container

	Become Become

	// State is the directory on the host for pending handlers and the lock (variable
	// hrun_state); empty means /var/lib/hrun for root, otherwise ~/.local/state/hrun.
	State string

	// Scope narrows the host's lock. Runs with different scopes can use the host
	// concurrently; a run without one locks the whole host. A host with a scope is therefore
	// taken to work on behalf of others, like the control node: it needs no parameters of
	// its own. No variable sets it; see recipes.Scoped.
	Scope string
}

// SSHOption is an option as for ssh -o, such as ProxyCommand.
type SSHOption struct {
	Name, Value string // in the syntax of ssh_config(5)
	Source      string // FILE:LINE, for messages; may be empty
}

// Algorithms holds comma-separated lists as in ssh_config(5). A leading + adds to the
// defaults, - removes from them, and ^ prepends. Unsupported names are skipped. The zero
// value means the defaults.
type Algorithms struct {
	Ciphers, MACs, KeyExchanges string
	HostKeys                    string // for host authentication
	PublicKeys                  string // for user authentication
}

// Kind is a connection type. An inventory may use unsupported ones, such as winrm;
// [Host.WithPasswords] returns an error for those hosts.
type Kind string

// The kinds of connection.
const (
	SSH     Kind = "" // also written "ssh" in an inventory
	Local   Kind = "local"
	Docker  Kind = "docker"  // a running container, through "docker exec"
	Podman  Kind = "podman"  // a running container, through "podman exec"
	Chroot  Kind = "chroot"  // a directory of the control node
	Incus   Kind = "incus"   // a running instance, through "incus exec"
	LXD     Kind = "lxd"     // a running instance, through "lxc exec"
	Kubectl Kind = "kubectl" // a running pod, through "kubectl exec"
)

// Container says how to run the client of a container engine on the control node. The zero
// value runs the usual client from the PATH.
type Container struct {
	Name, User string // take the place of the connection's Address and User, unless they are empty

	Program  string   // empty means the name of the connection's kind, or lxc for LXD
	Args     []string // precede the subcommand, such as --host
	ExecArgs []string // follow "exec", such as --workdir

	Env    []string `json:",omitempty"` // NAME=VALUE, for the client itself
	Remote string   `json:",omitempty"` // the server of Incus or LXD; empty means "local"
	Token  Password `json:",omitempty"` // for the API server of Kubectl
}

// HostKeys is the host key policy. AcceptNew and Strict reject a key that differs from
// known_hosts. Off trusts any server, even with passwords, so use it only for disposable
// machines. StrictHostKeyChecking=no maps to Off, but unlike ssh, Off neither reads nor
// writes known_hosts.
type HostKeys string

// The policies. The zero value is AcceptNew.
const (
	AcceptNew HostKeys = ""       // record unknown keys; see also [Connection.TrustNew]
	Strict    HostKeys = "strict" // reject unknown keys
	Off       HostKeys = "off"    // do not check keys
)

// Become configures privilege escalation. The zero value disables it.
type Become struct {
	Enabled  bool
	User     string   // empty means root
	Password Password // the login user's or, for su, that of User; empty if none is needed
	Method   string   // "sudo", "su" or "doas"; empty means sudo

	// Exe replaces the method's program, and Flags are more options for it. Both are split
	// into words as by a shell, without any expansion.
	Exe, Flags string

	// Always runs the method even if User is the login user, who then gets new groups and limits.
	Always bool `json:",omitempty"`
}

// Password is a string that prints as "(secret)".
type Password string

// String returns "(secret)", or "" for an empty password.
func (p Password) String() string {
	if p == "" {
		return ""
	}
	return secret.Placeholder
}

// GoString is the same as String.
func (p Password) GoString() string { return p.String() }

// MarshalText returns the masked form, so that a password is never serialized.
func (p Password) MarshalText() ([]byte, error) { return []byte(p.String()), nil }
