package hostrecord_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
)

func TestWhatARebootRemovesIsNoEdit(t *testing.T) {
	const directory = "path\t0\tMake it\t-\tc\tdirectory\t755\t0\t0\t0\t0\t-\t"
	r := parse(t, "record /r\n==> 000001.index <==\n"+directory+"/run/app\t-\t.\n"+directory+"/srv/app\t-\t.\n"+
		"\n==> present <==\nabsent /run/app\nabsent /srv/app\n")
	edits := r.Edits(hostrecord.Intent{Paths: []string{"/run/app", "/srv/app"}})
	if len(edits) != 1 || edits[0].Path != "/srv/app" {
		t.Errorf("%+v", edits)
	}
}
