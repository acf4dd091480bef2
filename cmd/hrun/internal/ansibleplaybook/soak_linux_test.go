//go:build soak

package ansibleplaybook_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the recordings")

// install returns the bin directory of the environment that the variable names, or else of
// one that micromamba installs in the user's cache.
func install(t *testing.T, variable, name string) string {
	if dir := os.Getenv(variable); dir != "" {
		return dir + "/bin"
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(cache, "hrun-"+name)
	if _, err := os.Stat(dir + "/bin/" + strings.TrimSuffix(name, "-cli")); err != nil {
		if out, err := exec.Command("micromamba", "create", "-y", "-p", dir, "-c", "conda-forge", name).CombinedOutput(); err != nil {
			t.Fatalf("set %s to an environment with %s, or install micromamba: %v\n%s", variable, name, err, out)
		}
	}
	return dir + "/bin"
}

func TestSoakRecordings(t *testing.T) {
	bin := install(t, "HRUN_ANSIBLE", "ansible")
	for name, line := range recorded {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			p.program = bin + "/ansible-playbook"
			p.compare(name, line, *update)
		})
	}
}

func TestSoakMolecule(t *testing.T) {
	molecule := "PATH=$PWD/bin:" + install(t, "HRUN_MOLECULE", "molecule") + ":$PATH molecule "
	p := newProject(t)
	p.write("molecule/default/molecule.yml", `prerun: false
dependency: {enabled: false}
driver:
  name: default
  options: {managed: false, ansible_connection_options: {ansible_connection: local}}
platforms: [{name: instance}]
provisioner:
  name: ansible
  inventory: {group_vars: {all: {hrun_state: `+p.path("state")+`}}}
scenario: {converge_sequence: [converge]}
`)
	play := p.read("client.yml")
	p.write("molecule/default/converge.yml", play)
	p.expect(molecule+"converge", 0, "changed: [instance]")
	p.expect(molecule+"idempotence", 0, "ok: [instance]")
	if p.read("molecule/default/out") != "none\n" {
		t.Error("the file was not written")
	}
	if _, err := os.Stat(p.path("state")); err != nil {
		t.Errorf("hrun has not run: %v", err)
	}
	p.write("molecule/default/converge.yml", play+"    - {name: Every time, command: 'true'}\n")
	p.expect(molecule+"idempotence", 1, "=> Every time")
}

// By default, Packer puts an SSH server of its own in front of the machine.
func TestSoakPacker(t *testing.T) {
	for _, proxy := range []bool{true, false} {
		t.Run(fmt.Sprint("proxy=", proxy), func(t *testing.T) {
			p := newProject(t)
			port, login := p.listen()
			p.write("image.json", fmt.Sprintf(`{
  "builders": [{"type": "null", "ssh_host": "127.0.0.1", "ssh_port": %s, "ssh_username": %q, "ssh_private_key_file": %q}],
  "provisioners": [{"type": "ansible", "playbook_file": "client.yml", "user": %[2]q, "use_proxy": %[4]t, "extra_arguments": ["-e", "text=packed"]}]
}`, port, login, p.path("key"), proxy))
			const build = "CHECKPOINT_DISABLE=1 packer build -color=false image.json"
			p.expect(build, 0, "changed: [default]")
			if p.read("out") != "packed\n" {
				t.Errorf("the file has %q", p.read("out"))
			}
			p.write("client.yml", "- {hosts: all, tasks: [{fail: {}}]}\n")
			p.expect(build, 1, "exit status 2")
		})
	}
}
