package container

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/prefixed"
)

// client is the program of one kind of connection.
type client struct {
	program  string
	variable string // names another program; may be empty

	// exec returns the arguments that run a command. The terminal may be nil.
	exec    func(t *target, command []string, terminal *oneoff.Terminal) []string
	prepare func(*target, context.Context) (hint string, _ error)
}

func clientOf(kind inventory.Kind) client {
	return map[inventory.Kind]client{
		inventory.Docker:  {"docker", "ansible_docker_executable", (*target).inContainer, (*target).checkContainer},
		inventory.Podman:  {"podman", "ansible_podman_executable", (*target).inContainer, (*target).checkContainer},
		inventory.Chroot:  {"chroot", "ansible_chroot_exe", (*target).inChroot, (*target).checkChroot},
		inventory.Incus:   {"incus", "", (*target).inInstance, (*target).checkInstance},
		inventory.LXD:     {"lxc", "", (*target).inInstance, (*target).checkInstance},
		inventory.Kubectl: {"kubectl", "", (*target).inPod, (*target).preparePod},
	}[kind]
}

func (t *target) inContainer(command []string, terminal *oneoff.Terminal) []string {
	args := []string{"exec", "-i"}
	if terminal != nil {
		args = append(args, "-t", "--env=TERM="+terminal.Type)
	}
	args = append(args, t.ExecArgs...)
	if t.User != "" {
		args = append(args, "--user="+t.User)
	}
	return slices.Concat(args, []string{t.Name}, command)
}

func (t *target) checkContainer(ctx context.Context) (hint string, _ error) {
	state, err := t.run(ctx, "container", "inspect", "--format={{.State.Status}}", t.Name)
	switch {
	case err != nil && strings.Contains(strings.ToLower(err.Error()), "no such container"):
		return "ansible_host names the container; " + t.Program + " ps -a lists those that this user can see", fmt.Errorf("the container %s does not exist", t.Name)
	case err != nil:
		return "", err
	case state == "paused":
		return "resume it: " + t.Program + " unpause " + t.Name, fmt.Errorf("the container %s is paused", t.Name)
	case state != "running":
		return "start it: " + t.Program + " start " + t.Name, fmt.Errorf("the container %s is not running (%s)", t.Name, state)
	}
	return "", nil
}

func (t *target) inChroot(command []string, _ *oneoff.Terminal) []string {
	return append([]string{t.Name}, command...)
}

// checkChroot insists on /dev/null. Scripts would create it as a file, and read each other's output from it.
func (t *target) checkChroot(ctx context.Context) (hint string, _ error) {
	out, err := t.script(ctx, "[ -c /dev/null ] || echo missing")
	if err != nil {
		return "ansible_host names the directory, which needs an sh; only root can enter it", err
	}
	if strings.HasSuffix(out, "missing") {
		return "create it: mknod -m 666 " + t.Name + "/dev/null c 1 3", fmt.Errorf("the chroot %s lacks the device /dev/null", t.Name)
	}
	return "", nil
}

// instance returns REMOTE:NAME. As in Ansible, a domain after the name is dropped.
func (t *target) instance() string {
	name, _, _ := strings.Cut(t.Name, ".")
	return cmp.Or(t.Remote, "local") + ":" + name
}

// inInstance leaves the terminal to the client, which uses one if it has one itself.
func (t *target) inInstance(command []string, _ *oneoff.Terminal) []string {
	if t.User != "" && t.User != "root" { // the client takes only numbers, and sets no groups
		command = []string{"su", t.User, "-c", "cd; exec " + prefixed.Line(command)}
	}
	return slices.Concat([]string{"exec"}, t.ExecArgs, []string{t.instance(), "--"}, command)
}

func (t *target) checkInstance(ctx context.Context) (hint string, _ error) {
	_, err := t.script(ctx, ":")
	return "the instance " + t.instance() + " must be running: see " + t.Program + " list", err
}
