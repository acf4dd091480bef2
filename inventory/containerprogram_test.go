package inventory

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

func TestContainerChoosesNoForbiddenProgram(t *testing.T) {
	t.Setenv("K8S_AUTH_KUBECONFIG", "/the/users/own")
	forbidding := input.WithWatch(t.Context(), input.Watch{Program: func([]string) error { return errors.New("forbidden") }})
	for vars, refused := range map[string]bool{
		"docker": false,
		"docker, ansible_docker_executable: wrapper":            true,
		"docker, ansible_docker_executable: /other/docker":      false,
		"docker, ansible_docker_extra_args: --tls -H unix:///a": false,
		"docker, ansible_docker_extra_args: --tls run image":    true,
		"podman, ansible_podman_executable: wrapper":            true,
		"podman, ansible_podman_extra_args: --connection=a":     false,
		"podman, ansible_podman_extra_args: --runtime=wrapper":  true,
		"chroot":                                                       false,
		"chroot, ansible_chroot_exe: wrapper":                          true,
		"kubectl, ansible_kubectl_namespace: web":                      false,
		"kubectl, ansible_kubectl_kubeconfig: other":                   true,
		"kubectl, ansible_kubectl_extra_args: --kubeconfig other":      true,
		"kubectl, ansible_kubectl_local_env_vars: {KUBECONFIG: other}": true,
	} {
		file := filepath.Join(t.TempDir(), "hosts.yml")
		err := os.WriteFile(file, []byte("all: {hosts: {a: {ansible_connection: "+vars+"}}}"), 0o600)
		if err != nil {
			t.Fatal(err)
		}
		inv, err := Sources{Context: forbidding}.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := inv.Hosts()[0].Supported(); (err != nil) != refused {
			t.Errorf("%s: got %v", vars, err)
		}
		if program := inv.Hosts()[0].Connection.Container.Program; program != "" {
			t.Errorf("%s: the program is %s", vars, program)
		}
	}
}
