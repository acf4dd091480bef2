package bridge

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
)

func TestArgumentsThatNameAPath(t *testing.T) {
	for arguments, want := range map[string]string{
		`{"name": "web1", "count": 2, "state": "present", "path": ""}`:                              "",
		`{"url": "https://example.org/v1", "cidr": "10.0.0.0/24", "role": "arn:aws:iam::1:role/a"}`: "",
		`{"store": "/srv/db"}`:                       "/srv/db",
		`{"files": [{"to": "/a"}, {"to": "/b"}]}`:    "/a /b",
		`{"config_file": "app.ini"}`:                 "any",
		`{"store": "~/.config/app"}`:                 "any",
		`{"store": "conf/app.ini"}`:                  "any",
		`{"store": "file:///srv/db"}`:                "any",
		`{"_raw_params": "name=web1 store=/srv/db"}`: "any",
	} {
		v, err := jinja.FromJSON(arguments)
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, c := range pathClaims("", v) {
			names = append(names, strings.ReplaceAll(c.Name, effect.Wildcard, "any"))
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s claims %q, want %q", arguments, got, want)
		}
	}
}
