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
		"cat '$HOME/a'": true, "sed -n '$p' /etc/a": false, "grep -q /srv /proc/mounts": true, "cat /proc/cpuinfo": false,
		`date -Iseconds -d "$day"`: false, `date -ur "$file"`: true, `date --file="$file"`: true,
		"uname -r": false, "uname -n": true, "awk '{ print $NF }' /etc/a": false, `awk '{ system($1) }' /etc/a`: true,
	} {
		if got := slices.Contains(In("", script).Reads, effect.Resource{Kind: effect.Anything}); got != want {
			t.Errorf("%s reads anything: %t, want %t", script, got, want)
		}
	}
}

func TestWhatAScriptReads(t *testing.T) {
	for script, want := range map[string]string{
		"ls -l":                        "/home/app/.",
		"ls /srv":                      "/srv",
		"grep -r x":                    "/home/app/.",
		"grep x":                       "",
		"grep --regexp=x /etc/a":       "/etc/a",
		"find -empty":                  "/home/app/.",
		"echo /srv/*.log":              "/srv",
		`echo "http://$host/ in $dir"`: "",
		"for f in old/*; do :; done":   "/home/app/old",
	} {
		var got []string
		for _, r := range In("/home/app", script).Reads {
			if r.Kind == effect.Tree {
				got = append(got, r.Name)
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s reads %q, want %q", script, got, want)
		}
	}
}

func TestScriptsThatEditOneFileConflict(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"sleep 1", "sleep 1", false},
		{"drain --config /etc/lb a", "drain --config /etc/lb b", false},
		{"echo a >>/log", "echo b | tee -a /log", false},
		{"mkdir -p /d; dump >/d/a", "mkdir -p /d; dump >/d/b", false},
		{"echo a >/dev/null", "echo b >/dev/null", false},
		{"sed -i /a/d /f", "sed -i /b/d /d/../f", true},
		{"sed -i /a/d /f", "echo b >>/f", true},
		{"grep -q a /f || echo a >>/f", "grep -q a /f || echo a >>/f", true},
		{"rm -r /d", "touch /d/a", true},
		{"echo a >/d/$name", "echo b >/d/b", true},
		{"sudo -u lb sed -i /a/d /f", "env LANG=C timeout 5 sed -i /b/d /f", true},
		{"echo a | sudo tee -a /log", "echo b | sudo tee -a /log", false},
		{"sudo drain --config /etc/lb a", "sudo drain --config /etc/lb b", false},
		{"bash -ec 'sed -i /a/d /f'", "sudo su - lb -c 'sed -i /b/d /f'", true},
		{"sed --in-place --expression=s/a//g f", "perl -pi -e s/b//g f", true},
		{"perl -pi -e s/x//g /a", "perl -pi -e s/x//g /b", false},
		{"perl -ne print /f", "awk 1 /f", false},
		{"yq -i .a=1 /f", "awk -i inplace 1 /f", true},
		{"jq .a=1 /f | sponge /f", "dd if=/b of=/f", true},
		{"htpasswd -b /f a x", "htpasswd -b /f b x", true},
		{"patch /f </a", "patch /f </b", true},
		{"find /d -exec sed -i /a/d {} +", "ls | xargs sed -i /b/d", true},
		{"ssh-keygen -R a", "ssh-keyscan b >>~/.ssh/known_hosts", true},
		{"ssh-keygen -f /keys/a", "ssh-keygen -f /keys/b", false},
		{"(crontab -l; echo a) | crontab -", "(crontab -l; echo b) | crontab -", true},
		{"crontab -l", "crontab -l", false},
	} {
		if got := effect.Conflict(Claims("", c.a), Claims("", c.b)); got != c.want {
			t.Errorf("%q and %q: got %v", c.a, c.b, got)
		}
	}
}

func TestWhatAScriptOverwrites(t *testing.T) {
	for script, want := range map[string]string{
		"cat a >b; echo x >b":               "/srv/b",
		"echo x | sudo tee a >/dev/null":    "/srv/a",
		"cd /etc; mv a b; cp c d":           "/etc/b /etc/d",
		"sed -i s/x/y/ a; dd if=b of=c":     "/srv/a /srv/c",
		"echo x >>a; tee -a b; touch c":     "",
		"chmod +x a; ln -s a b; rm c":       "",
		"cp -t out a; sort -o b a":          "",
		`echo x >"$out"; git add ./VERSION`: "",
	} {
		if got := strings.Join(Overwrites("/srv", script), " "); got != want {
			t.Errorf("%s overwrites %q, want %q", script, got, want)
		}
	}
}
