package forecast

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

func TestPathsAreResolvedAsTheKernelDoes(t *testing.T) {
	newHost(t).wantFiles(paths{
		"/":                          "dir 755 root:root",
		"/../../srv/team/":           "dir 2775 root:staff",
		"//etc/./app/./../app/notes": "file 644 root:root none",
		"/etc/current":               "link to app",
		"/etc/current/notes":         "file 644 root:root none",
		"/etc/current/sub/../notes":  "file 644 root:root none",
		"/srv/fifo":                  "special 600 root:root",
		"/etc/missing":               "absent",
		"/etc/missing/a":             "orphan",
		"/etc/passwd/a":              "blocked",
		"/etc/passwd/a/b":            "blocked",
		"/secret/a":                  "unpredictable",
		"/secret/a/b":                "unpredictable",
		"etc/passwd":                 "unpredictable",
	})
}

func TestStatFollowsTheLastLink(t *testing.T) {
	h := newHost(t)
	for name, want := range (paths{"/etc/current": "/etc/app", "/etc/absolute": "/etc/app/app.conf", "/etc/dangling": "/srv/new"}) {
		f, err := h.Stat(name)
		equal(t, name, f.Path+showError(err), want)
	}
	equal(t, "a loop", h.show(h.Stat("/etc/loop")), "unpredictable")
}

func TestAtMostFortyLinksAreFollowed(t *testing.T) {
	h := newHost(t)
	for i := range 41 {
		h.files[fmt.Sprint("/srv/", i+1)] = link(fmt.Sprint(i))
	}
	equal(t, "40 links", h.show(h.Stat("/srv/40")), "absent")
	equal(t, "41 links", h.show(h.Stat("/srv/41")), "unpredictable")
}

func TestPlannedLinkRedirectsThePathsThroughIt(t *testing.T) {
	h := newHost(t)
	h.plan("switch", symlink("/etc/current", "/etc/app/sub"))
	h.wantFiles(paths{"/etc/current/deep": "file 644 root:root deep", "/etc/current/notes": "absent", "/etc/current/../notes": "file 644 root:root none"})
	h.wantCauses(effect.Path, paths{"/etc/current/deep": "switch", "/etc/current/notes": "switch", "/etc/app/sub/deep": ""})
}
