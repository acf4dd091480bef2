package ansibleplaybook_test

import (
	"bufio"
	"crypto/ed25519"
	"encoding/pem"
	"net"
	"os"
	"os/exec"
	"os/user"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// listen has the real sshd answer on the loopback interface, for the file "key". It returns the
// port and the user.
func (p project) listen() (port, login string) {
	testenv.NeedPrograms(p, "/usr/sbin/sshd", "ssh")
	public, private, err := ed25519.GenerateKey(nil)
	p.must(err)
	block, err := ssh.MarshalPrivateKey(private, "")
	p.must(err)
	key, err := ssh.NewPublicKey(public)
	p.must(err)
	p.write("key", string(pem.EncodeToMemory(block)))
	p.write("authorized", string(ssh.MarshalAuthorizedKey(key)))
	p.write("sshd_config", "StrictModes no\nUsePAM no\nPermitRootLogin yes\nPidFile none\nHostKey "+p.path("key")+
		"\nAuthorizedKeysFile "+p.path("authorized")+"\nSetEnv HOME="+p.dir+"\n")
	p.must(os.MkdirAll("/run/sshd", 0o755))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	p.must(err)
	var running sync.WaitGroup
	running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			socket, _ := conn.(*net.TCPConn).File() // the client reports a failure
			_ = conn.Close()
			running.Go(func() {
				defer socket.Close()
				sshd := exec.CommandContext(p.Context(), "/usr/sbin/sshd", "-i", "-e", "-f", p.path("sshd_config"))
				sshd.Stdin, sshd.Stdout = socket, socket
				_ = sshd.Run()
			})
		}
	})
	p.Cleanup(func() { _ = listener.Close(); running.Wait() })
	me, err := user.Current()
	p.must(err)
	return strconv.Itoa(listener.Addr().(*net.TCPAddr).Port), me.Username
}

// Each command line is the one that its client builds.
func TestCommandLinesOfClients(t *testing.T) {
	for client, line := range map[string]string{
		"packer": `ANSIBLE_HOST_KEY_CHECKING=False ansible-playbook -e 'packer_build_name="set"' -e packer_builder_type=null -e packer_http_addr=127.0.0.1:0 ` +
			`--ssh-extra-args "'-o IdentitiesOnly=yes'" -e ansible_ssh_private_key_file=$PWD/key -e 'text={{packer_build_name}}' -i remote client.yml`,
		"vagrant": `ANSIBLE_NOCOLOR=true ANSIBLE_HOST_KEY_CHECKING=false ANSIBLE_ROLES_PATH=roles ANSIBLE_CONFIG=ansible.cfg ` +
			`ANSIBLE_SSH_ARGS="-o UserKnownHostsFile=/dev/null -o IdentitiesOnly=yes -o IdentityFile=$PWD/key -o ControlMaster=auto -o ControlPersist=60s" ` +
			`ansible-playbook --connection=ssh --timeout=30 --limit=default --inventory-file=remote --extra-vars='{"text":"set"}' client.yml`,
		"terraform": `ansible-playbook -i remote -e hostname=default -e @vars.json --tags wanted --limit default --diff --force-handlers --vault-id id@password ` +
			`--flush-cache --module-path library --connection-password-file password --private-key key --user nobody client.yml`,
		"molecule": `ANSIBLE_CONFIG=$PWD/ansible.cfg ansible-playbook --inventory $PWD/inventory --skip-tags molecule-notest,notest $PWD/client.yml`,
		"runner":   `ANSIBLE_STDOUT_CALLBACK=awx_display ansible-playbook -i remote --limit default -e @vars.json --tags wanted --forks 5 --key-file=key client.yml`,
	} {
		t.Run(client, func(t *testing.T) {
			p := newProject(t)
			port, login := p.listen()
			p.write("remote", "default ansible_host=127.0.0.1 ansible_user="+login+" ansible_port="+port+"\n")
			p.write("inventory/hosts", "default ansible_connection=local text=set\n")
			p.write("vars.json", `{"text": "set"}`)
			p.write("password", "unused\n")
			p.expect(line, 0, "\nTASK [Write the file] ", "\nchanged: [default]\n", "changed=1 ")
			if p.read("out") != "set\n" {
				t.Errorf("the file has %q", p.read("out"))
			}
			p.expect(line, 0, "\nok: [default]\n", "changed=0 ")
		})
	}
}

func TestVersionSuitsClientsAndNamesHrun(t *testing.T) {
	out := newProject(t).expect("ansible-playbook --version", 0, "hrun", "not Ansible")
	if !regexp.MustCompile(`^ansible-playbook \[core 2\.\d+\.\d+\]\n`).MatchString(out) {
		t.Error(out)
	}
}

// Semaphore answers each prompt on a terminal as soon as it sees it, and logs all output.
func TestPromptsOnATerminal(t *testing.T) {
	p := newProject(t)
	term := p.onTerminal(`ansible-playbook -i hosts --user admin --become-user root --extra-vars @vault.yml --extra-vars '{"text": "length {{ token | length }}"}' ` +
		`--limit=a --check --diff --ask-pass --ask-become-pass --vault-id=1@prompt client.yml`)
	for _, prompt := range []string{loginPrompt, becomePrompt, "Vault password (1):"} {
		term.answer(prompt, "opensesame")
	}
	if log := term.expect(0, "\x1b[0;32m+length 12\x1b[0m"); strings.Contains(log, "opensesame") || p.read("out") != "" {
		t.Error(log)
	}
}

func TestInterruptEndsWithARecap(t *testing.T) {
	p := newProject(t)
	p.write("pause.yml", "- {hosts: a, gather_facts: false, tasks: [{pause: {minutes: 60}}]}\n")
	cmd := p.command("exec ansible-playbook -i hosts pause.yml")
	stdout, err := cmd.StdoutPipe()
	p.must(err)
	p.must(cmd.Start())
	recap := false
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		recap = recap || strings.HasPrefix(lines.Text(), "PLAY RECAP")
		if strings.HasPrefix(lines.Text(), "TASK") {
			p.must(cmd.Process.Signal(syscall.SIGINT))
		}
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 99 || !recap {
		t.Errorf("it ends with %v, and the recap is shown: %t", err, recap)
	}
}

func TestInterruptEndsABridgedTask(t *testing.T) {
	p := newProject(t)
	port, login := p.listen()
	p.write("remote", "default ansible_host=127.0.0.1 ansible_user="+login+" ansible_port="+port+" ansible_python_interpreter=/usr/bin/python3\n")
	term := p.onTerminal("ANSIBLE_HOST_KEY_CHECKING=false exec ansible-playbook -i remote --key-file key " + p.lingering(p.path("host.pids")))
	term.await(func() bool { return p.read("host.pids") != "" })
	term.interrupt()
	term.expect(99, "PLAY RECAP")
	p.haveEnded(p.read("host.pids") + p.read("bridge.pids"))
}

// The host's Python is idle, or its fork goes on until hrun is gone. The host only sees its
// connection drop.
func TestKilledRunLeavesNoPython(t *testing.T) {
	for name, tasks := range map[string]string{
		"idle": "[note: , note: , shell: echo >~/ready, pause: {minutes: 60}]",
		"busy": "[note: , shell: echo >~/ready, note: {wait: true}]",
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			port, login := p.listen()
			p.write("remote", "default ansible_host=127.0.0.1 ansible_user="+login+" ansible_port="+port+" ansible_python_interpreter=/usr/bin/python3\n")
			p.write("library/note.py", `#!/usr/bin/python
import os, time
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"wait": {}})
home = os.environ["HOME"]
if os.path.exists("/proc/%d/fd/102" % os.getppid()):
    with open(home + "/host.pids", "w") as f:
        f.write("%d %d\n" % (os.getppid(), os.getpid()))
while module.params["wait"] and os.path.exists(home + "/hold"):
    time.sleep(0.01)
module.exit_json()
`)
			p.write("hold", "")
			p.must(os.Mkdir(p.path("temporary"), 0o755))
			p.write("kill.yml", "- {hosts: all, gather_facts: false, environment: {TMPDIR: "+p.path("temporary")+"}, tasks: "+tasks+"}\n")
			cmd := p.command("ANSIBLE_HOST_KEY_CHECKING=false exec ansible-playbook -i remote --key-file key kill.yml")
			p.must(cmd.Start())
			for deadline := time.Now().Add(2 * time.Minute); (p.read("host.pids") == "" || p.read("ready") == "") && time.Now().Before(deadline); {
				time.Sleep(10 * time.Millisecond)
			}
			p.must(cmd.Process.Kill())
			_ = cmd.Wait() // it was killed
			p.must(os.Remove(p.path("hold")))
			p.haveEnded(p.read("host.pids"))
			if left, _ := os.ReadDir(p.path("temporary")); len(left) > 0 || p.read("host.pids") == "" {
				t.Errorf("the processes were %q, and the files %v are left", p.read("host.pids"), left)
			}
		})
	}
}

// lingering returns a playbook whose bridged task does not end. Its module writes its own
// process ID and a child's to a file on the host. Those of the bridge go to bridge.pids.
func (p project) lingering(pids string) string {
	p.write("action_plugins/linger.py", `import os
from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        with open(task_vars["playbook_dir"] + "/bridge.pids", "w") as f:
            f.write("%d %d\n" % (os.getppid(), os.getpid()))
        return self._execute_module(task_vars=task_vars)
`)
	p.write("library/linger.py", `#!/usr/bin/python
import os, subprocess
from ansible.module_utils.basic import AnsibleModule
path = AnsibleModule({"path": {}}).params["path"]
child = subprocess.Popen(["sleep", "3600"])
with open(path, "w") as f:
    f.write("%d %d\n" % (os.getpid(), child.pid))
child.wait()
`)
	p.write("linger.yml", "- {hosts: all, gather_facts: false, tasks: [linger: {path: "+pids+"}]}\n")
	return "linger.yml"
}

// haveEnded fails unless the processes are gone within a minute.
func (p project) haveEnded(pids string) {
	p.Helper()
	deadline := time.Now().Add(time.Minute)
	for pid := range strings.FieldsSeq(pids) {
		for ; ; time.Sleep(10 * time.Millisecond) {
			stat, err := os.ReadFile("/proc/" + pid + "/stat")
			if err != nil || strings.Contains(string(stat), ") Z ") {
				break
			} else if time.Now().After(deadline) {
				p.Fatalf("a process still runs: %s", stat)
			}
		}
	}
}
