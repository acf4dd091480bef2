package forecast

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

func TestIncompleteNameAltersEveryPathThatItMayStandFor(t *testing.T) {
	for name, want := range map[string]paths{
		"app/notes":       {"/etc/app/notes": "script", "/srv/app/notes/a": "script", "/etc/myapp/notes": "", "/etc/app/notes2": ""},
		"./../../notes":   {"/etc/app/notes": "script"},
		"~bob/.profile":   {"/srv/bob/.profile": "script", "/srv/bob/.bashrc": ""},
		"*/notes":         {"/notes": "script", "/etc/app/notes": "script"},
		"/etc/a*-b*-c*.d": {"/etc/a1-b2-c3.d": "script", "/etc/a-b-c.d": "script", "/etc/a-c-b.d": "", "/etc/a-c.d": "", "/etc/x-b-c.d": "", "/srv/a-b-c.d": "", "/etc/a-b-c.e": ""},
		"/etc/*":          {"/etc/group": ""}, // these say too little
		"*.*":             {"/etc/app/app.conf": ""},
		"~":               {"/etc/group": ""},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHost(t)
			h.declare("script", effect.Path.Of(wild(name)))
			h.wantCauses(effect.Path, want)
			h.Commit()
			h.wantCauses(effect.Path, want)
		})
	}
}

func TestIncompleteNameWaitsForEveryPathThatItMayStandFor(t *testing.T) {
	h := newHost(t)
	h.plan("chmod", chmod("/etc/app/notes", 0o600))
	h.plan("remove", remove("/srv/fifo"))
	h.declare("script", effect.Path.Of("build/out"))
	h.wantCauses(effect.Path, paths{
		"notes": "chmod", "app": "chmod", "/srv/f*": "remove", "~//srv/fifo": "remove", "~//srv/fi": "",
		"build": "script", "build/out/a": "script", "build/other": "", "*": "",
	})
}

func TestLastMatchingPatternIsTheCause(t *testing.T) {
	h := newHost(t)
	h.declare("first", effect.Path.Of("notes"))
	h.Commit()
	h.declare("second", effect.Path.Of("notes"))
	h.declare("third", effect.Path.Of("notes"))
	h.wantCauses(effect.Path, paths{"/etc/app/notes": "third", "notes": "third"})
}
