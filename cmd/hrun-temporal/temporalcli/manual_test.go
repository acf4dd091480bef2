package temporalcli_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// TestManual runs the blocks of the manual's page, which have the markup that contributing.md
// describes. They get their own network and processes, which needs root.
func TestManual(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ip")
	m := newMachine(t)
	m.must(os.Symlink(servertest.Program(t), filepath.Join(filepath.Dir(m.program), "temporal")))
	page, err := os.ReadFile("../../../docs/operate/distributed.md")
	m.must(err)
	script, pattern, commands := "ip link set lo up\n", "(?s)", 0
	for _, block := range regexp.MustCompile("(?ms)^```(.*?)\n(.*?)^```$").FindAllStringSubmatch(string(page), -1) {
		if _, file, ok := strings.Cut(block[1], " file="); ok {
			m.write(file, strings.ReplaceAll(block[2], "/tmp/hrun-", m.path("state-")))
			continue
		}
		for line := range strings.Lines(block[2]) {
			command, prompted := strings.CutPrefix(line, "$ ")
			if block[1] == "sh" || block[1] == "console" && prompted {
				_, status, _ := strings.Cut(strings.TrimSpace(command), "# exits ")
				commands++
				script += fmt.Sprintf("%s[ $? = %s ] || exit 1; echo '<%d>'\n", command, cmp.Or(status, "0"), commands)
				pattern += fmt.Sprintf(".*<%d>", commands-1)
			} else if block[1] == "console" {
				pattern += ".*" + strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(line)), `\.\.\.`, ".*")
			}
		}
	}
	out := m.exec("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-c", "echo '<0>'\n"+script).expect(0)
	if commands < 10 || !regexp.MustCompile(pattern).MatchString(out) || t.Failed() {
		t.Errorf("the output of %d commands should match %s:\n%s\n%s%s", commands, pattern, out, m.read("eu.log"), m.read("server.log"))
	}
}
