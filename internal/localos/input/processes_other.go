//go:build !unix

package input

import (
	"os"
	"os/exec"
)

type processes struct{ leader *os.Process }

func start(cmd *exec.Cmd) (*processes, error) {
	err := cmd.Start()
	return &processes{cmd.Process}, err
}

func (p *processes) terminate() { _ = p.leader.Kill() }

func (p *processes) kill() {}

func interrupted(*exec.Cmd) bool { return false }
