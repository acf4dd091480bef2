package kernelstate

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestTheAnswerHasAllValuesOfAParameter(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"grep": `printf '%s:1024\t65000\n' "$3"`})
	p := parameter{Name: "net.ipv4.ip_local_port_range"}
	answer, ok := h.Answer(p)
	if probed := h.Probe(p); !ok || answer != probed || !strings.Contains(answer, "is 1024\t65000\n") {
		t.Errorf("the answer is %q (%t), and the probe prints %q", answer, ok, probed)
	}
}
