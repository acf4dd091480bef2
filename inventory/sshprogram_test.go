package inventory

import (
	"fmt"
	"testing"
)

func TestChoiceOfSSHClient(t *testing.T) {
	for vars, want := range map[string]string{
		`ansible_ssh_args='-K -o ControlPersist=60'`:                                       "",
		`hrun_ssh_client=system`:                                                           "ssh",
		`hrun_ssh_client=system ansible_ssh_executable=/opt/ssh`:                           "/opt/ssh",
		`hrun_ssh_client=builtin ansible_ssh_executable=wrapper`:                           "",
		`ansible_connection=paramiko ansible_ssh_executable=wrapper`:                       "",
		`ansible_ssh_executable=ssh ansible_ssh_args='-C -tt -R 1:b:2 -o New=1'`:           "ssh Compression=yes RemoteForward=1:b:2 New=1",
		`hrun_ssh_client=system ansible_ssh_args='-o "ProxyCommand ssh -q -W %h:%p gate"'`: "ssh",
		`hrun_ssh_client=system ansible_ssh_args='-o "ProxyCommand ssh -K -W %h:%p gate"'`: "ssh ProxyCommand=ssh -K -W %h:%p gate",
	} {
		inv, err := readAt("/inv", "host "+vars)
		if err != nil {
			t.Fatal(err)
		}
		h, _ := inv.Host("host")
		got := h.Connection.SSHProgram
		for _, o := range h.Connection.SSHOptions {
			got += fmt.Sprintf(" %s=%s", o.Name, o.Value)
		}
		if got != want || h.Supported() != nil {
			t.Errorf("%s: got %q, %v; want %q", vars, got, h.Supported(), want)
		}
	}
	if _, err := readAt("/inv", "host hrun_ssh_client=openssh"); err == nil {
		t.Error("an unknown client is accepted")
	}
}

func TestUntrustedInventoryChoosesNoProgram(t *testing.T) {
	inv, err := Parse("hosts.ini", []byte("a ansible_ssh_executable=wrapper hrun_ssh_client=system\nb ansible_connection=chroot"))
	if err != nil {
		t.Fatal(err)
	}
	if hosts := inv.Hosts(); hosts[0].Connection.SSHProgram != "" || hosts[1].Supported() == nil {
		t.Errorf("got %+v and %+v", hosts[0].Connection, hosts[1].Connection)
	}
}
