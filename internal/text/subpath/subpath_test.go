package subpath

import "testing"

func TestPathsAreComparedByTheirParts(t *testing.T) {
	for _, c := range []struct {
		path, dir string
		rest      string // empty if the path is not below
		within    bool
	}{
		{"/srv/app/conf/a", "/srv/app", "conf/a", true},
		{"/srv/app/a", "/srv/app/", "a", true},
		{"/srv/app", "/srv/app", "", true},
		{"/srv/app", "/srv/app/", "", true},
		{"/srv/app/", "/srv/app", "", true},
		{"/srv/app-2/a", "/srv/app", "", false},
		{"/srv", "/srv/app", "", false},
		{"/etc/hosts", "/", "etc/hosts", true},
		{"/etc/hosts", "", "etc/hosts", true},
		{"/", "/", "", true},
		{"etc/hosts", "/", "", false},
		{"example.com/mod/pkg", "example.com/mod", "pkg", true},
	} {
		want := c.rest
		if want == "" {
			want = c.path
		}
		if rest, found := Cut(c.path, c.dir); rest != want || found != (c.rest != "") {
			t.Errorf("Cut(%q, %q) = %q, %v", c.path, c.dir, rest, found)
		}
		if got := Below(c.path, c.dir); got != (c.rest != "") {
			t.Errorf("Below(%q, %q) = %v", c.path, c.dir, got)
		}
		if got := Within(c.path, c.dir); got != c.within {
			t.Errorf("Within(%q, %q) = %v", c.path, c.dir, got)
		}
	}
}
