package footprint

import "testing"

func TestRepeatable(t *testing.T) {
	for script, want := range map[string]bool{
		"cat a | grep b 2>/dev/null":         true,
		"/bin/cat <a 2>&1 || true":           true,
		"jq -r .version a.json":              true,
		"cat env/dev/app":                    true,
		"sed -n 1p a | sort -rV":             true,
		`sed -E '/^#/d; s/^v=([^ ]*)/\1/' a`: true,
		`sed "s/[[:space:]]//g" a`:           true,
		`awk -F= '/^v/ {print $2}' a`:        true,
		"date -u -r a +%s":                   true,
		"base64 -w0 a":                       true,
		"git -C a describe --tags":           true,
		"git log -1 --format=%h":             true,
		"git log -1 --format=%cr":            false,
		"git log --output=a":                 false,
		"git config user.name a":             false,
		"git -C 'my status' push":            false,
		"git -C 'my app' describe":           true,
		"set -euo pipefail; cat a":           true,
		"set -o keyword; cat a PATH=.":       false,
		"git branch a":                       false,
		"sed 1d a -i":                        false,
		"sed 1d *":                           false,
		`sed "$script" a`:                    false,
		"sed -f 1p a":                        false,
		"sed '1p; w b' a":                    false,
		"sed s/a/b/e a":                      false,
		"sed 's/[/]/;s/w b/c/' a":            false,
		`awk '{print >"b"}' a`:               false,
		"awk -f script a":                    false,
		"sort -R a":                          false,
		"date -r a 01010000":                 false,
		"cat ../../dev/urandom":              false,
		"cd /proc; cat uptime":               false,
		"cat a ${x:-/proc/uptime}":           false,
		"cat a; rm a":                        false,
		`echo "$(rm "$a")"`:                  false,
		`cat a >>"$log"`:                     false,
		"cat a >&b":                          false,
		"sort --output=a b":                  false,
		"./cat a":                            false,
		"PATH=. cat a":                       false,
		"cat a; date":                        false,
		"cat a; echo $$":                     false,
		"head -c 8 a /dev/urandom":           false,
		"cat 'a":                             false,
	} {
		if Repeatable(script) != want {
			t.Errorf("%s: want %v", script, want)
		}
	}
}
