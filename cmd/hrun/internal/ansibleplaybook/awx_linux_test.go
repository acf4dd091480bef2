//go:build lab && soak

package ansibleplaybook_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// awxEnvironment has the variables that AWX 24 sets for a job.
const awxEnvironment = `ANSIBLE_HOST_KEY_CHECKING: "False"
ANSIBLE_PARAMIKO_RECORD_HOST_KEYS: "False"
ANSIBLE_FORCE_COLOR: "True"
ANSIBLE_INVENTORY_UNPARSED_FAILED: "True"
ANSIBLE_FACT_CACHE_TIMEOUT: "0"
ANSIBLE_RETRY_FILES_ENABLED: "False"
ANSIBLE_UNSAFE_WRITES: "1"
ANSIBLE_SSH_CONTROL_PATH_DIR: /tmp
ANSIBLE_COLLECTIONS_PATHS: /runner/requirements_collections:~/.ansible/collections:/usr/share/ansible/collections
ANSIBLE_COLLECTIONS_PATH: /runner/requirements_collections:~/.ansible/collections:/usr/share/ansible/collections
ANSIBLE_ROLES_PATH: /runner/requirements_roles:~/.ansible/roles:/usr/share/ansible/roles:/etc/ansible/roles
JOB_ID: "1"
INVENTORY_ID: "1"
MAX_EVENT_RES: "700000"
`

// awxPrompts are some of the patterns by which AWX answers prompts.
const awxPrompts = `'Enter passphrase for .*:\s*?$': key-word
'BECOME password.*:\s*?$': ann-word
'SSH password:\s*?$': ann-word
'Vault password \(1\):\s*?$': opensesame
`

const awxPlaybook = `- hosts: all
  vars_files: [vault.yml]
  tasks:
    - {name: Become, command: id -un, register: user}
    - name: Pass values on
      set_stats: {data: {user: "{{ user.stdout }}", survey: "{{ survey }}", cached: "{{ earlier }}", length: "{{ token | length }}"}}
    - {name: Remember, set_fact: {release: 2, cacheable: true}}
    - {name: Show a secret, debug: {var: token}}
`

// The job has the files, flags and environment that AWX gives it, and takes the same way to its
// worker and back.
func TestSoakRunnerAsAWX(t *testing.T) {
	containers := containertest.Start(t, "awx", vm.Parameters{})
	box, _ := containers.Inventory.Host("awx")
	containers.Sh("awx", `set -e; useradd -m ann; echo ann:ann-word | chpasswd; echo 'ann ALL=(ALL) ALL' >/etc/sudoers.d/ann
printf 'Match User ann\nPasswordAuthentication yes\n' >>/etc/ssh/sshd_config; systemctl restart ssh`)
	for _, login := range []string{"password", "key"} {
		t.Run(login, func(t *testing.T) { // they are not parallel, since they share the lock
			p := newSerialProject(t)
			p.useRunner(install(t, "HRUN_ANSIBLE", "ansible"))
			flags := "-u ann --become --diff --become-method sudo --become-user root --ask-become-pass --vault-id 1@prompt --forks=5 -l box"
			if login == "key" {
				p.expect("ssh-keygen -q -t ed25519 -N key-word -f env/ssh_key", 0)
				containers.Sh("awx", "install -d -o ann ~ann/.ssh; echo "+sh.Word(p.read("env/ssh_key.pub"))+" >~ann/.ssh/authorized_keys")
			} else {
				flags += " --ask-pass"
			}
			hosts := fmt.Sprintf(`{"all": {"hosts": ["box"]}, "_meta": {"hostvars": {"box": {"ansible_host": "127.0.0.1", "ansible_port": %d, "remote_tower_id": 1}}}}`,
				box.Connection.Port)
			p.script("inventory/hosts", "echo '"+hosts+"'")
			p.write("env/cmdline", flags)
			p.write("env/envvars", awxEnvironment)
			p.write("env/passwords", awxPrompts)
			p.write("env/extravars", "!unsafe 'awx_job_id': 1\n!unsafe 'survey': !unsafe '{{ 6 * 7 }}'\n")
			p.write("project/site.yml", awxPlaybook)
			p.write("project/vault.yml", p.read("vault.yml"))
			p.write(jobFacts+"box", `{"earlier": "kept"}`)
			p.must(os.Mkdir(p.path("job"), 0o755))
			p.expect("mv env inventory project artifacts job && cd job && ansible-runner transmit . --ident 1 --playbook site.yml >../sent && "+
				"ansible-runner worker --private-data-dir ../worker <../sent | ansible-runner process . --ident 1", 0)

			events := p.events("job/" + jobEvents)
			var output strings.Builder
			for _, e := range events {
				fmt.Fprintln(&output, e.Stdout, e.Data)
			}
			const artifacts = `artifact_data={"cached":"kept","length":12,"survey":"{{ 6 * 7 }}","user":"root"}`
			if status := p.read("job/artifacts/1/status"); status != "successful" || !strings.Contains(p.describe(events), artifacts) {
				t.Fatalf("the job is %q, with the events\n%s", status, &output)
			}
			for _, unwanted := range []string{"-word", "opensesame", "ordfish", "WARNING"} {
				if strings.Contains(output.String(), unwanted) {
					t.Errorf("the events have %q:\n%s", unwanted, &output)
				}
			}
			var facts map[string]any
			p.must(json.Unmarshal([]byte(p.read("job/"+jobFacts+"box")), &facts))
			if got := fmt.Sprintln(facts["earlier"], facts["release"], facts["ansible_distribution"]); got != "kept 2 Debian\n" {
				t.Errorf("the cached facts are %s", got)
			}
		})
	}
}

// The image is built with the manual's Containerfile. Its base is Debian 13 with ansible-core.
func TestSoakRunnerInAnExecutionEnvironment(t *testing.T) {
	p := newJob(t)
	p.useRunner("/usr/bin")
	dir, err := os.MkdirTemp("", "podman") // the paths of its sockets must be short
	p.must(err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	options := "--root=@/store --runroot=@/run --tmpdir=@/tmp --storage-driver=vfs --runtime=runc --cgroup-manager=cgroupfs --events-backend=none"
	p.script("bin/podman", "exec /usr/bin/podman "+strings.ReplaceAll(options, "@", dir)+` "$@"`)
	manual, err := os.ReadFile("../../../../docs/ansible/controllers.md")
	p.must(err)
	_, containerfile, _ := strings.Cut(string(manual), "FROM registry.example.com/our-ee:latest")
	containerfile, _, _ = strings.Cut(containerfile, "```")
	p.write("image/Containerfile", "FROM localhost/base"+containerfile)
	base := systemtest.Build(t, "execution-environment", image.Release{Distribution: "debian", Suite: "trixie"}, "ansible-core")
	p.expect("cp -L bin/ansible-playbook image/hrun && tar -C "+base+" -c . | podman import --change 'ENV PATH=/usr/bin' - localhost/base && "+
		"podman build --pull-never --network=none -t localhost/hrun image", 0)

	p.write("inventory/group_vars/all.yml", "{}\n")
	p.expect(runJob+"failures.yml --process-isolation --container-image localhost/hrun "+
		"--container-option=--pull=never --container-option=--network=none --container-option=--ulimit=nofile=1024:1024 --container-option=--ulimit=nproc=1000:1000",
		jobs["failures"])
	events := p.events(jobEvents)
	if !slices.ContainsFunc(events, func(e event) bool { return strings.Contains(fmt.Sprint(e.Data["res"]), "dial tcp") }) {
		t.Error("the unreachable host is not described in hrun's words")
	}
	p.dir = "/runner"
	p.compareEvents("failures", events, false)
}
