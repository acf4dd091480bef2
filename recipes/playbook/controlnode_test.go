package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
)

// The implicit localhost inherits hrun_queue from the group all, but is each host's own worker.
func TestDelegationToLocalhostNeedsNoOtherQueue(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1
  tasks:
  - {name: local, command: "true", delegate_to: localhost}`)})
	f.write("client/host_vars/localhost.yml", "hrun_state: "+f.dir+"/state")
	f.write("b/host_vars/localhost.yml", "hrun_state: "+f.dir+"/state")
	f.agree(&durabletest.Engine{}, "b1: local=changed")
}
