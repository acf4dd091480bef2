package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestCheckWaitsOnlyForWhatIsDownloadedOrAwaited(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	l := newLab(t, "a")
	l.write("source", "text")
	l.write("a/in/other", "")
	l.check(l.play(`
tasks:
- {name: download, get_url: {url: "file://{{ playbook_dir }}/source", dest: "{{ dir }}/in"}}
- {name: downloaded, file: {path: "{{ dir }}/in/source", state: absent}}
- {name: wait, wait_for: {path: "{{ dir }}/flag"}}
- {name: awaited, stat: {path: "{{ dir }}/flag"}}
- {name: unrelated, stat: {path: "{{ dir }}/in/other"}}`))
	l.expect(l.results(), "download=planned downloaded=waiting wait=ok awaited=waiting unrelated=ok")
}
