// Package connkind lists the kinds of connection that hrun has, under the names of Ansible's plugins.
package connkind

import (
	"fmt"
	"slices"
	"strings"
)

// Listed names the kinds in a message.
const Listed = "ssh, local, docker, podman, chroot, incus, lxd or kubectl"

// Kind is one kind of connection.
type Kind struct {
	Name    string
	Aliases []string

	Container   bool // a client on the control node starts its shells, without a login
	IgnoresUser bool // as in Ansible, ansible_user has no effect
}

// All returns the kinds.
func All() []Kind { return slices.Clone(kinds) }

var kinds = []Kind{
	{Name: "ssh", Aliases: []string{"", "smart", "paramiko", "paramiko_ssh"}},
	{Name: "local"},
	{Name: "docker", Aliases: []string{"community.general.docker", "community.docker.docker"}, Container: true},
	{Name: "podman", Aliases: []string{"containers.podman.podman"}, Container: true},
	{Name: "chroot", Aliases: []string{"community.general.chroot"}, Container: true, IgnoresUser: true},
	{Name: "incus", Aliases: []string{"community.general.incus"}, Container: true},
	{Name: "lxd", Aliases: []string{"community.general.lxd"}, Container: true},
	{Name: "kubectl", Aliases: []string{"community.kubernetes.kubectl", "kubernetes.core.kubectl"}, Container: true, IgnoresUser: true},
}

// Of returns the kind that a name stands for, or the zero Kind. The empty name is that of SSH.
func Of[Name ~string](name Name) Kind {
	short := strings.TrimPrefix(string(name), "ansible.builtin.")
	for _, k := range kinds {
		if short == k.Name || slices.Contains(k.Aliases, short) {
			return k
		}
	}
	return Kind{}
}

// OfVariable returns the kind of container that a variable such as ansible_lxd_remote is for, or "".
func OfVariable(variable string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(variable, "ansible_"), "_")
	if !Of(name).Container {
		return ""
	}
	return name
}

// Names returns all names that have no collection in them.
func Names() (all []string) {
	for _, k := range kinds {
		all = slices.Concat(all, []string{k.Name}, k.Aliases)
	}
	return slices.DeleteFunc(all, func(name string) bool { return name == "" || strings.Contains(name, ".") })
}

// Unsupported returns an error unless hrun has a connection of that name.
func Unsupported(name string) error {
	if Of(name).Name != "" {
		return nil
	}
	return fmt.Errorf("connection %q is not supported; use %s", name, Listed)
}
