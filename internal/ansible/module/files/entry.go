package files

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
)

// Formats for stat(1) that [parseEntry] reads. A name may hold newlines, but does not end in
// two slashes. The steady format has no times that reading a file changes.
const (
	entryFormat  = "%f %u %g %s %i %d %h %b %o %t %T|%x|%y|%z|%U|%G|%n//"
	steadyFormat = "%f %u %g %s 0 0 0 0 0 0 0||%y||%U|%G|%n//"
	recordEnd    = "//\n"
)

// entry is the full status of a file.
type entry struct {
	name, user, group                             string // the last two are empty for a number without a name
	raw                                           uint32
	uid, gid, size, inode, links, blocks, ioBlock int64
	device, major, minor                          uint64
	times                                         map[string]time.Time // atime, mtime and ctime
}

func parseEntry(record string) (e entry, err error) {
	bad := fmt.Errorf("the probe printed %q, want the status of a file", record)
	f := strings.SplitN(record, "|", 7)
	if len(f) != 7 {
		return e, bad
	}
	var inode uint64
	if _, err := fmt.Sscanf(f[0], "%x %d %d %d %d %d %d %d %d %x %x", &e.raw, &e.uid, &e.gid, &e.size, &inode, &e.device, &e.links, &e.blocks, &e.ioBlock, &e.major, &e.minor); err != nil {
		return e, bad
	}
	e.inode, e.name, e.times = int64(inode), f[6], map[string]time.Time{}
	for i, name := range []string{"atime", "mtime", "ctime"} {
		if f[1+i] == "" {
			continue
		}
		e.times[name], err = time.Parse("2006-01-02 15:04:05 -0700", f[1+i])
		if err != nil {
			return e, bad
		}
	}
	if f[4] != "UNKNOWN" {
		e.user = f[4]
	}
	if f[5] != "UNKNOWN" {
		e.group = f[5]
	}
	return e, nil
}

// result returns the keys that stat and find share.
func (e entry) result(path string) module.Result {
	r := module.Result{
		"path": path, "mode": fmt.Sprintf("%04o", e.raw&0o7777), "uid": e.uid, "gid": e.gid, "size": e.size,
		"inode": e.inode, "dev": int64(e.device), "nlink": e.links, "pw_name": e.user, "gr_name": e.group,
		"isuid": e.raw&0o4000 != 0, "isgid": e.raw&0o2000 != 0, "blocks": e.blocks, "disk_usage_bytes": e.blocks * 512,
	}
	for name, t := range e.times {
		r[name] = seconds(t)
	}
	for name, kind := range map[string]uint32{"fifo": 0x1, "chr": 0x2, "dir": 0x4, "blk": 0x6, "reg": 0x8, "lnk": 0xa, "sock": 0xc} {
		r["is"+name] = e.raw>>12 == kind
	}
	for i, who := range []string{"usr", "grp", "oth"} {
		for j, right := range []string{"r", "w", "x"} {
			r[right+who] = e.raw&(0o400>>(3*i+j)) != 0
		}
	}
	return r
}

func seconds(t time.Time) float64 { return float64(t.Unix()) + float64(t.Nanosecond())*1e-9 }
