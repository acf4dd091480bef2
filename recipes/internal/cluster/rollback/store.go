package rollback

import (
	"path"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const config = "haproxy.cfg"

// store is a node's state: links to its previous files, and the record of a refusal.
type store struct {
	Dir    string
	Files  []string // relative to Dir
	Wanted string   // identifies the content that the recipe asks for
}

// previous is next to the files, so that restoring them needs no free space.
func (s store) previous() sh.Script { return sh.Word(path.Join(s.Dir, ".previous")) }

func (s store) kept() sh.Script { return "[ -d " + s.previous() + " ]" }

// Notes in the directory of the previous files, which go away with it.
const (
	inUse  = ".loaded" // haproxy has loaded the current files, so the previous ones are stale
	wanted = ".wanted" // Wanted of the last change
	newer  = ".newer"  // links to the files that an earlier, unconfirmed change has left
	hold   = ".hold"   // why the previous files must stay: excluded or failed
)

func (s store) note(name string) sh.Script { return sh.Word(path.Join(s.Dir, ".previous", name)) }

func (s store) drop() sh.Script {
	return "! " + s.kept() + " || ( cd " + sh.Word(s.Dir) + " && rm -rf .partial && mv .previous .partial && rm -rf .partial )"
}

// keep runs before each change, and sets $hrun_kept if it makes a new copy. An existing
// one is replaced only if haproxy has loaded the current files. A node that runs no
// haproxy cannot know whether they are good, so it keeps both.
func (s store) keep() sh.Script {
	stamp := "echo " + sh.Word(s.Wanted) + " >" + s.note(wanted)
	return `hrun_kept=
[ ! -e ` + s.note(inUse) + ` ] || ` + sh.Group(s.drop()) + ` || exit
if ` + s.kept() + `; then
	[ "$(cat ` + s.note(wanted) + ` 2>/dev/null)" = ` + sh.Word(s.Wanted) + ` ] || { ` + s.link(".previous/"+newer) + ` && ` + stamp + `; } || exit
elif [ -e ` + sh.Word(path.Join(s.Dir, config)) + ` ]; then
	` + s.link(".previous") + ` && ` + stamp + ` || exit
	hrun_kept=now
fi`
}

// link links the files into a directory. It relies on changes replacing a file rather
// than writing to it.
func (s store) link(to string) sh.Script {
	return sh.Subshell(`cd ` + sh.Word(s.Dir) + ` && rm -rf .partial && mkdir -m 700 .partial || exit
for name in ` + config + ` certificates files; do
	[ ! -e "$name" ] || cp -al "$name" .partial || exit
done
rm -rf ` + sh.Word(to) + ` && mv .partial ` + sh.Word(to) + ` && ` + atomicwrite.Sync + ` .`)
}

// restore is safe to repeat. It removes the files that are new. It prefers the newer
// copy if that has the checksum good, which may be empty.
func (s store) restore(good string) sh.Script {
	other := s
	other.Dir = path.Join(s.Dir, ".previous", newer)
	return sh.Subshell(`cd ` + sh.Word(s.Dir) + ` && rm -f ` + s.note(inUse) + ` || exit
from=.previous
if [ -d ` + s.note(newer) + ` ] && [ "$(` + other.checksum() + `)" = ` + sh.Word(good) + ` ]; then from=` + s.note(newer) + `; fi
` + sh.Cmd("set", append([]string{"--"}, s.Files...)...) + `
for name; do
	if [ ! -e "$from/$name" ] && [ ! -L "$from/$name" ]; then rm -f "$name" || exit; continue; fi
	[ "$name" -ef "$from/$name" ] || { rm -rf .partial && cp -al "$from/$name" .partial && mv -f .partial "$name"; } || exit
done
` + atomicwrite.Sync + ` .`)
}

// checksum prints a digest of the files as they are now.
func (s store) checksum() sh.Script {
	return "{ cd " + sh.Word(s.Dir) + " && " + sh.Cmd("sha256sum", s.Files...) + "; } 2>/dev/null | sha256sum"
}

// record has a line with the format's version, Wanted and the checksum of the refused
// files, and then haproxy's reason.
const record sh.Script = `"$hrun_state"/haproxy-refused`

// refuse records the checksum $refused and the reason $said.
func (s store) refuse() sh.Script {
	return `(umask 077 && printf '1 %s %s\n%s\n' ` + sh.Word(s.Wanted) + ` "$refused" "${said:-the reload failed}" >` + record + `)`
}

// refusal prints nothing unless haproxy has refused the wanted files. Then it prints the
// checksum of those that the node went back to, and the reason. A record is void if it
// is about other files, or once the refused ones are installed again.
func (s store) refusal() sh.Script {
	return `if [ -e ` + record + ` ] && read -r refusal_version refusal_of refusal_sum <` + record + ` &&
	[ "$refusal_version $refusal_of" = ` + sh.Word("1 "+s.Wanted) + ` ] && [ "$refusal_sum" != "$(` + s.checksum() + `)" ]; then
	` + s.checksum() + `
	sed 1d ` + record + `
fi`
}
