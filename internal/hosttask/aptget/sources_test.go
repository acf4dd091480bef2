package aptget

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// Once hrun has been killed, nothing reads what the shell prints.
func TestStoppedUpdateIsUndoneWithoutAReader(t *testing.T) {
	file := t.TempDir() + "/a.list"
	const line = "deb http://127.0.0.1/ a main"
	c, err := source{Repo: line, Absent: true, Update: "kill -TERM 0"}.Plan("bookworm\n" + file + "\n " + line + "\n")
	if err != nil {
		t.Fatal(err)
	}
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	reader.Close()
	defer writer.Close()
	// The shell gets a process group of its own, in which the step is the only script.
	shell := exec.Command("sh", "-c", string(c.Steps[len(c.Steps)-1].Do))
	shell.SysProcAttr, shell.Stderr = &syscall.SysProcAttr{Setpgid: true}, writer
	ended := shell.Run()
	if got, err := os.ReadFile(file); string(got) != line+"\n" {
		t.Errorf("the shell ended with %v, and the file has %q: %v", ended, got, err)
	}
}
