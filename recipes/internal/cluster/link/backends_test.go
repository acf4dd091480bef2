package link

import (
	"os/exec"
	"strings"
	"testing"
)

// A round is two digits: whether this node reaches a backend (x if unknown), and whether another does.
func TestBackendsWatcher(t *testing.T) {
	const fakes = `check() { case ${round%?} in 1) ;; 0) return 1 ;; *) return 2 ;; esac; }
timeout() { case $* in *--query*) [ "${round#?}" = 0 ] || echo 'host="b" value="up"' ;; *) printf '%s ' "$6" >&3 ;; esac; }
sleep() { read -r round; }
exec 3>&1 >/dev/null
sleep
`
	for rounds, want := range map[string]string{
		"11 01 01 01 01 01 11":    "up down down down isolated isolated up",
		"01 01 00 00 00 01 01 11": "down down down down down down down up",
		"01 01 01 11 01":          "down down down up down",
		"01 01 01 x1 01":          "down down down unknown down",
		"01 01 01 01 00":          "down down down isolated down",
	} {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", fakes+backendsWatcher, "hrun-backends", "check")
		cmd.Stdin = strings.NewReader(strings.ReplaceAll(rounds, " ", "\n") + "\n")
		if got, _ := cmd.Output(); strings.TrimSpace(string(got)) != want {
			t.Errorf("%s: %s, want %s", rounds, got, want)
		}
	}
}
