package inventory

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// containerVariables apply to one kind of container. They are not checked for typos.
var containerVariables = []string{
	"ansible_docker_host", "ansible_docker_user", "ansible_docker_executable", "ansible_docker_extra_args",
	"ansible_docker_working_dir", "ansible_docker_privileged",
	"ansible_podman_host", "ansible_podman_executable", "ansible_podman_extra_args", "ansible_podman_working_directory",
	"ansible_incus_host", "ansible_incus_remote", "ansible_incus_project",
	"ansible_lxd_host", "ansible_lxd_remote", "ansible_lxd_project", "ansible_chroot_exe",
}

// container reads the variables of a connection to a container.
func (r *variableReader) container(c *Connection) {
	if !connkind.Of(c.Kind).Container {
		return
	}
	if r.host.environment().Confined { // the client runs on the control node
		if v, ok := r.lookup("ansible_connection"); ok {
			r.check(v, value.Unsupported(source.ErrConfined))
		}
		return
	}
	switch prefix := "ansible_" + string(c.Kind) + "_"; c.Kind {
	case Docker, Podman:
		r.engine(c, prefix)
	case Incus, LXD:
		r.instance(c, prefix)
	case Chroot:
		r.client(c, "ansible_chroot_exe")
	case Kubectl:
		r.pod(&c.Container)
	}
}

// checkPrograms makes the host fail if one of the variables is set, and the inventory may not run programs.
func (r *variableReader) checkPrograms(variables ...string) {
	if v, ok := r.lookup(variables...); ok {
		r.mayRun(v.variable(), v.node.Text)
	}
}

// client reads the program of a connection. If the inventory may not run programs, the usual one stands in
// for another of its name.
func (r *variableReader) client(c *Connection, variable string) {
	var program string
	r.text(&program, variable)
	switch {
	case program == "":
	case input.MayRun(r.env.Context(), program) == nil:
		c.Container.Program = program
	case filepath.Base(program) != string(c.Kind):
		r.checkPrograms(variable)
	}
}

// serverOptions matches the arguments of docker and podman that only choose a server, each with a NUL after
// it. Others may name a program, as --runtime and --config do.
var serverOptions = lazyregexp.New(`^(?:(?:--tls|--tlsverify|--remote|` +
	`(?:-H|-c|--host|--context|--connection|--url|--identity|--log-level|--tls(?:cacert|cert|key))[=\x00][^\x00]*)?\x00)*$`)

// instance reads the variables of Incus or LXD.
func (r *variableReader) instance(c *Connection, prefix string) {
	r.text(&c.Container.Name, prefix+"host")
	r.text(&c.Container.Remote, prefix+"remote")
	var project string
	if c.Kind == Incus && c.Container.Args == nil { // only for LXD does Ansible use the client's current project
		project = "default"
	}
	r.text(&project, prefix+"project")
	if project != "" {
		c.Container.Args = append(slices.Clip(c.Container.Args), "--project="+project)
	}
}

// engine reads the variables of docker or podman.
func (r *variableReader) engine(c *Connection, prefix string) {
	r.text(&c.Container.Name, prefix+"host")
	r.client(c, prefix+"executable")
	if args := r.words(new(string), prefix+"extra_args"); args != nil {
		c.Container.Args = args
		if !serverOptions().MatchString(strings.Join(args, "\x00") + "\x00") {
			r.checkPrograms(prefix + "extra_args")
		}
	}
	directory, privileged := "", false
	if c.Kind == Docker {
		r.text(&c.Container.User, "ansible_docker_user")
		r.text(&directory, "ansible_docker_working_dir")
		r.boolean(&privileged, "ansible_docker_privileged")
	} else {
		r.text(&directory, "ansible_podman_working_directory")
	}
	args := slices.Clip(c.Container.ExecArgs)
	if directory != "" {
		args = append(args, "--workdir="+directory)
	}
	if privileged {
		args = append(args, "--privileged")
	}
	for _, assignment := range r.assignments(prefix + "extra_env") {
		args = append(args, "--env="+assignment)
	}
	c.Container.ExecArgs = args
}

// assignments returns a mapping of environment variables as NAME=VALUE.
func (r *variableReader) assignments(variable string) (all []string) {
	v, ok := r.find(variable)
	if !ok {
		return nil
	}
	var env map[string]string
	r.check(v, decode.Into(v.node, &env))
	for _, name := range slices.Sorted(maps.Keys(env)) {
		all = append(all, name+"="+env[name])
	}
	return all
}
