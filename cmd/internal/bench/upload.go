//go:build linux

package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

func upload(roundTrip time.Duration) func(*trial) []table.Row {
	return func(t *trial) []table.Row {
		const to = "/srv/blob"
		mebibytes, from := t.size(100, 2), t.path("blob")
		f, err := os.Create(from)
		must(err)
		defer f.Close()
		_, err = io.CopyN(f, rand.Reader, int64(mebibytes)<<20)
		must(err)

		uploader := func(name string) *contender {
			g := t.group(1, roundTrip)
			uploaded := g.hosts[0].Root() + to
			return &contender{name: name, hosts: g, after: func(string) {
				t.setUp("cmp", from, uploaded)
				must(os.Remove(uploaded))
			}}
		}
		hrun, sftp := uploader("hrun"), uploader("`sftp`")
		hrun.command = []string{t.self, "apply", "upload", "-i", hrun.hosts.inventory, "-e", "upload.from=" + from, "-e", "upload.to=" + to}
		sftp.command = []string{"sftp", "-F", sftp.hosts.sshConfig, "-b", t.write("batch", "put blob "+to+"\n"), "host1"}
		t.race(hrun, sftp)
		return []table.Row{slower(fmt.Sprintf("%d MiB upload%s", mebibytes, over(roundTrip)), hrun.wall(), sftp.wall(), 2)}
	}
}
