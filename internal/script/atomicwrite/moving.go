package atomicwrite

import (
	"path"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// holding starts the name that a staging directory has while it holds the only copy of some data. Neither [Recover] nor
// [sweep] matches it.
const holding = ".hrun-keep"

// MovedBack is the exit status of a script for [DirectoryWithData] that has failed, and has put everything back.
const MovedBack = "3"

// DirectoryWithData is like [Directory], but move is a subshell that takes data from the old directory to the new one.
// No signal interrupts that, and the data is never removed: if it cannot get to p, it stays in the staging directory,
// and the script fails, as later ones do until someone has moved it.
func DirectoryWithData(p string, move sh.Script, steps ...sh.Script) sh.Script {
	const undo = `[ -z "$held" ] || [ ! -e "./$n~" ] || [ ! -e "./$n" ] ||
	{ [ -z "$split" ] && [ ! -e "../$n" ] && mv -T "./$n~" "../$n"; } || { o=$d/${t#./}; ` + explainStranded + `; exit 1; }`
	return Beside(p, undo, append(
		append([]sh.Script{`held= split=`, sh.Subshell(NothingStranded(p))}, steps...),
		sh.Subshell(Unmounted(p)),
		`rm -rf "./$n~"`,
		`sync -f .`,
		`trap '' HUP INT TERM`,
		`staged=$t held=./`+holding+`${t#./.hrun}`,
		`mv -T "../$t" "../$held" && t=$held && cd -P .`,
		`if [ -d "../$n" ]; then mv -T "../$n" "./$n~"; fi`,
		`split=1`,
		sh.Group(move+` || { [ $? != `+MovedBack+` ] || split=; exit 1; }`),
		`mv -T "./$n" "../$n"`,
		`mv -T "../$t" "../$staged" && t=$staged && cd -P .`,
		sh.Group(exitOnSignals),
		Relabel(`"../$n"`),
		syncParent,
	)...)
}

// explainStranded needs the staging directory in $o.
const explainStranded = `printf "%s\n" "the replacement of $n was not completed, so the paths to keep are in $o/$n~ or $o/$n;" \
	"move $o/$n~ back, add what it lacks of those paths, and remove $o" >&2`

// NothingStranded returns a script that exits 1 if [DirectoryWithData] has left the data of p elsewhere.
func NothingStranded(p string) sh.Script {
	return `set +f; n=` + sh.Word(path.Base(p)) + `
for o in ` + sh.Word(path.Join(path.Dir(p), holding)) + `.*; do
	[ -L "$o" ] || [ ! -e "$o/$n~" ] || [ ! -e "$o/$n" ] || { ` + explainStranded + `; exit 1; }
done`
}
