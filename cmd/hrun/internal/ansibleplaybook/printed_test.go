package ansibleplaybook_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// echoingCallback prints messages and statistics after its type.
const echoingCallback = `from ansible.plugins.callback import CallbackBase

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = %q

    def v2_runner_on_ok(self, result):
        self._display.display(f"{self.CALLBACK_TYPE} message {result._result.get('msg')}")

    def v2_playbook_on_stats(self, stats):
        self._display.display(f"{self.CALLBACK_TYPE} statistic {stats.custom.get('_run', {}).get('join')}")
`

func TestOnlyAStdoutCallbackGetsWhatIsPrintedOnPurpose(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t, "{command: echo hunter22, register: token}", `debug: {msg: "{{ token.stdout }}"}`, `set_stats: {data: {join: "{{ token.stdout }}"}}`)
	p.write("callback_plugins/own.py", fmt.Sprintf(echoingCallback, "stdout"))
	p.write("callback_plugins/other.py", fmt.Sprintf(echoingCallback, "notification"))
	const line = "ANSIBLE_STDOUT_CALLBACK=own ansible-playbook -i one site.yml"
	p.expect(line, 0, "stdout message hunter22", "stdout statistic hunter22", "notification message (secret)", "notification statistic None")
	p.lacks(p.expect("ANSIBLE_LOG_PATH=log "+line+" >/dev/null; cat log", 0, "stdout message (secret)"), "hunter22")
}

func TestTheImportsOfACallbackStopNoRun(t *testing.T) {
	p := newPluginProject(t, showDatabase)
	p.write("callback_plugins/metrics.py", "import prometheus_client\n"+fmt.Sprintf(echoingCallback, "notification"))
	p.expect(p.withoutAnsible()+"hrun apply site.yml -i one", 0, "metrics", "the default")
}
