package loaded

import (
	"os/exec"
	"strings"
	"testing"
)

// The shell stands in for keepalived, which keeps its copy in a file without a name.
func TestKeepalivedCopy(t *testing.T) {
	cmd := exec.Command("sh", "-c", strings.ReplaceAll(string(Keepalived), "/run/", "./")+`
keepalived_copy || echo stopped
echo $$ >keepalived.pid
exec 3<keepalived.pid
keepalived_copy || echo old
printf '# /etc/keepalived/keepalived.conf\n\nglobal_defs {\n  router_id lb1\n}\n!\n' >copy
exec 4<copy
rm copy
keepalived_copy && keepalived_words "$keepalived_copy" && printf %s "$keepalived_words"`)
	cmd.Dir = t.TempDir()
	out, err := cmd.CombinedOutput()
	if err != nil || string(out) != "stopped\nold\nglobal_defs {\nrouter_id lb1\n}\n" {
		t.Errorf("%v\n%s", err, out)
	}
}
