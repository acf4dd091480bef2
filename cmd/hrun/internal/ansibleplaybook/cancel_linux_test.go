package ansibleplaybook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// Controllers cancel a job with SIGKILL.
func TestKilledRunStopsItsCommand(t *testing.T) {
	for _, connection := range []string{"local", "ssh"} {
		t.Run(connection, func(t *testing.T) {
			const line = "ANSIBLE_HOST_KEY_CHECKING=false exec ansible-playbook -i inventory project/hang.yml"
			p := newHangingJob(t, connection)
			job := p.command(line)
			p.must(job.Start())
			p.await(p.isHanging)
			p.must(job.Process.Kill())
			_ = job.Wait() // it was killed
			p.finishHangingJob(line)
		})
	}
}

func TestLongCommandIsNotStoppedWhileTheRunLives(t *testing.T) {
	p := newHangingJob(t, "ssh")
	job := p.command("ANSIBLE_HOST_KEY_CHECKING=false exec ansible-playbook -i inventory project/hang.yml")
	p.must(job.Start())
	p.await(p.isHanging)
	p.must(os.Remove(p.path("project/hold")))
	if err := job.Wait(); err != nil || !p.exists("project/restarted") {
		t.Errorf("the run ends with %v, or without its handler", err)
	}
	p.haveEnded(strings.Join(p.processes("HOME="+p.dir), " "))
}

// newHangingJob returns a job whose playbook hang.yml waits for as long as project/hold exists.
func newHangingJob(t *testing.T, connection string) project {
	p := newJob(t)
	port, login := p.listen()
	p.write("inventory/hosts", fmt.Sprintf("a ansible_connection=%s ansible_host=127.0.0.1 ansible_port=%s ansible_user=%s ansible_private_key_file=%s\n",
		connection, port, login, p.path("key")))
	p.write("project/hang.yml", `- hosts: a
  gather_facts: false
  tasks:
    - {name: Configure, copy: {dest: "{{ playbook_dir }}/config", content: new}, notify: Restart}
    - {name: Wait, shell: "cd {{ playbook_dir }}; echo $$ $PPID >pids; while [ -e hold ]; do sleep 0.1; done"}
    - {name: Later, command: "touch {{ playbook_dir }}/later"}
  handlers:
    - {name: Restart, command: "touch {{ playbook_dir }}/restarted"}
`)
	p.write("project/hold", "")
	return p
}

var shellIgnoringHangups = regexp.MustCompile(`(?s)^Name:\t(ba|da)?sh\n.*\nSigIgn:\t[0-9a-f]*[13579bdf]\n`)

// isHanging reports whether the command waits, and the shell that would stop it is ready.
func (p project) isHanging() bool {
	return p.read("project/pids") != "" && slices.ContainsFunc(p.processes("HOME="+p.dir), func(pid string) bool {
		status, _ := os.ReadFile("/proc/" + pid + "/status") // the process may have ended
		return shellIgnoringHangups.Match(status)
	})
}

// finishHangingJob checks that the command has been stopped, that no later task has started, and
// that the command line can finish the work.
func (p project) finishHangingJob(line string) {
	p.Helper()
	p.haveEnded(p.read("project/pids"))
	if p.exists("project/later") || p.exists("project/restarted") {
		p.Error("a task has started after the job was canceled")
	}
	p.must(os.Remove(p.path("project/hold")))
	p.expect(line, 0)
	if !p.exists("project/later") || !p.exists("project/restarted") {
		p.Error("the next job has not finished the work")
	}
}

func (p project) exists(name string) bool {
	_, err := os.Stat(p.path(name))
	return err == nil
}

// await fails unless the condition holds within two minutes.
func (p project) await(condition func() bool) {
	p.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !condition(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.Fatal("the job has not got there in two minutes")
		}
	}
}

// processes returns the IDs of the processes whose environment has the text.
func (p project) processes(text string) (ids []string) {
	files, err := filepath.Glob("/proc/[0-9]*/environ")
	p.must(err)
	for _, file := range files {
		environment, _ := os.ReadFile(file) // the process may have ended
		if strings.Contains(string(environment), text) {
			ids = append(ids, filepath.Base(filepath.Dir(file)))
		}
	}
	return ids
}
