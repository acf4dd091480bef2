//go:build soak

package temporalcli_test

import (
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
)

func TestSoakRunWaitsForAWorkerWithTheSamePlay(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, servertest.Options{})
	m := newMachine(t).with("TEMPORAL_ADDRESS=" + server.Address).project("eu")
	edited := m
	edited.dir = t.TempDir()
	m.write("site.yml", playbook)
	edited.write("site.yml", strings.ReplaceAll(playbook, "Record", "Save"))
	edited.write("hosts.yaml", m.read("hosts.yaml"))
	m.write("site.yml", m.read("site.yml")+"    - {name: Finish, shell: 'touch {{ playbook_dir }}/finished'}\n")

	first := m.start("worker --queue eu").await("serves queue eu")
	client := m.start("apply site.yml -i hosts.yaml --failover 3s -e gate=open")
	m.until(func() bool { return m.read("open.eu1") != "" })
	first.signal(syscall.SIGTERM).await("to finish")
	m.write("open", "")
	first.expect(0)

	edited.start("worker --queue eu").await("left to another worker")
	client.await("site.yml is different")
	m.start("worker --queue eu")
	client.expect(0, "another has taken over", "Finish")
}
