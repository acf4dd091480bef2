package footprint

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

func TestWhatAScriptAlters(t *testing.T) {
	for script, want := range map[string]string{
		"cat /etc/a | grep x":            "",
		"echo x >>/etc/a 2>/dev/null":    "path /etc/a",
		"rm -rf build /srv/app/*.log":    "tree /home/app/build, tree /srv/app/" + effect.Wildcard,
		"cp /etc/a /etc/b":               "tree /etc/b",
		"sed -Ei s/a/b/ /etc/a":          "path /etc/a",
		"sort -o /etc/a":                 "path /etc/a",
		"chmod -w /etc/a /etc/b":         "path /etc/a, path /etc/b",
		"chown -R app:app /srv/app":      "tree /srv/app",
		"cd /srv && touch a":             "path /srv/a",
		`sh -c 'echo x >"/etc/a b"'`:     "path /etc/a b",
		"/usr/bin/tool --out=/etc/a now": "mentioned /etc/a, mentioned /home/app",
		"(cd /srv; touch a); touch b":    "path /srv/a, path /home/app/b",
		"touch ~/a":                      "path ~/a",
		"tool /etc/a )":                  "mentioned /etc/a",
	} {
		var got []string
		for _, r := range In("/home/app", script).Alters {
			if r.Kind != effect.Anything {
				got = append(got, string(r.Kind)+" "+r.Name)
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s alters %q, want %q", script, got, want)
		}
	}
}

func TestOnlyUnknownProgramsReadAnything(t *testing.T) {
	for script, want := range map[string]bool{
		"grep x /etc/a | wc -l": false, "nginx -T": true, "nginx -v": false, "sestatus -v": true,
		"getent passwd": false, "getent hosts": true, `cat "$file"`: true, "echo $(tool)": true,
	} {
		if got := slices.Contains(Of(script).Reads, effect.Resource{Kind: effect.Anything}); got != want {
			t.Errorf("%s reads anything: %t, want %t", script, got, want)
		}
	}
}
