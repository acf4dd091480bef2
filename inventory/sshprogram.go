package inventory

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/value"
)

// sshProgram chooses between hrun's own client and a program. An untrusted inventory has no choice.
func (r *variableReader) sshProgram(c *sshConnection) {
	if c.Kind != SSH || r.host.environment().Confined {
		return
	}
	var client string
	cause, isChosen := r.find("hrun_ssh_client")
	if isChosen {
		r.text(&client, cause.name)
	}
	switch client {
	case "builtin":
		c.SSHProgram = ""
		return
	case "system":
		c.SSHProgram = cmp.Or(c.SSHProgram, "ssh")
	case "":
	default:
		r.check(cause, fmt.Errorf("it must be builtin or system, not %q", client))
	}
	plugin, _ := r.lookup("ansible_connection")
	if v, ok := r.lookup("ansible_ssh_executable"); ok && !strings.Contains(plugin.node.Text, "paramiko") {
		var program string
		r.text(&program, v.name)
		c.SSHProgram = cmp.Or(program, c.SSHProgram)
		cause = v
	}
	if c.SSHProgram == "" {
		return
	}
	err := input.MayRun(r.env.Context(), c.SSHProgram)
	if err != nil {
		if filepath.Base(c.SSHProgram) != "ssh" { // hrun's own client cannot stand in for a wrapper
			r.check(cause, value.Unsupported(err))
		}
		c.SSHProgram = ""
	}
	c.args.ForProgram = err == nil
}
