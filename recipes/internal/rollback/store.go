package rollback

import (
	"path"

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

func (s store) drop() sh.Script {
	return "! " + s.kept() + " || ( cd " + sh.Word(s.Dir) + " && rm -rf .partial && mv .previous .partial && rm -rf .partial )"
}

// keep links the files. It relies on changes replacing a file rather than writing to it.
func (s store) keep() sh.Script {
	return sh.Subshell(`cd ` + sh.Word(s.Dir) + ` && rm -rf .partial && mkdir -m 700 .partial || exit
for name in ` + config + ` certificates files; do
	[ ! -e "$name" ] || cp -al "$name" .partial || exit
done
mv .partial .previous && sync .`)
}

// restore is safe to repeat. It removes the files that are new.
func (s store) restore() sh.Script {
	return sh.Subshell(`cd ` + sh.Word(s.Dir) + ` || exit
` + sh.Cmd("set", append([]string{"--"}, s.Files...)...) + `
for name; do
	if [ ! -e ".previous/$name" ] && [ ! -L ".previous/$name" ]; then rm -f "$name" || exit; continue; fi
	[ "$name" -ef ".previous/$name" ] || { rm -rf .partial && cp -al ".previous/$name" .partial && mv -f .partial "$name"; } || exit
done
sync .`)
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

// refusal prints why haproxy has refused the wanted files, or nothing. A record is
// void if it is about other files, or once the refused ones are installed again.
func (s store) refusal() sh.Script {
	return `if [ -e ` + record + ` ] && read -r refusal_version refusal_of refusal_sum <` + record + ` &&
	[ "$refusal_version $refusal_of" = ` + sh.Word("1 "+s.Wanted) + ` ] && [ "$refusal_sum" != "$(` + s.checksum() + `)" ]; then
	sed 1d ` + record + `
fi`
}
