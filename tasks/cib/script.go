package cib

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Probe output if no configuration is available.
const (
	notInstalled = "pacemaker is not installed"
	noCluster    = "no cluster"
)

// probe fails if cibadmin does, except for status 102 (CRM_EX_DISCONNECT),
// which means that no cluster is running. cibadmin would wait forever for a frozen daemon.
const probe sh.Script = `command -v cibadmin >/dev/null || { echo '` + notInstalled + `'; exit 0; }
live=$(timeout 30 cibadmin --query --scope configuration)
case $? in
0) printf '%s\n' "$live" ;;
102) echo '` + noCluster + `' ;;
124) echo 'pacemaker has not answered cibadmin within 30 seconds' >&2; exit 1 ;;
*) exit 1 ;;
esac`

// trim removes the newlines at the end, as the shell's $() does.
func trim(got string) string { return strings.TrimRight(got, "\n") }

// draft returns a script that writes the live and desired CIBs to a private
// directory, and verifies the desired one.
//
// The live CIB is read once and must match what was planned from. The
// difference between the files is then exactly the planned change, and does not
// undo later changes by others.
//
// Verification ignores the history of resources that are being removed, since a
// running one would cause a warning.
func draft(got, wanted string, gone []string) sh.Script {
	digest := fmt.Sprintf("%x", sha256.Sum256([]byte(trim(got))))
	return `umask 077
dir=$(mktemp -d) || exit
trap 'rm -rf "$dir"' EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM
cibadmin --query >"$dir/live.xml" || exit
live=$(CIB_file="$dir/live.xml" cibadmin --query --scope configuration) || exit
case $(printf %s "$live" | sha256sum) in
` + sh.Script(digest) + `*) ;;
*) echo 'the cluster configuration has changed since it was probed' >&2; exit 1 ;;
esac
` + sh.Feed([]byte(wanted), `cat >"$dir/configuration.xml"`) + ` || exit
{
sed '/^  <configuration/,$d' "$dir/live.xml" &&
cat "$dir/configuration.xml" &&
sed '1,/^  <\/configuration>/d' "$dir/live.xml"
} >"$dir/wanted.xml" || exit
` + verified(gone) + ``
}

// verified is the script that checks the wanted CIB. The ids are validated.
func verified(gone []string) sh.Script {
	if len(gone) == 0 {
		return verify("wanted.xml")
	}
	var words []string
	for _, id := range gone {
		ran := `/<lrm_resource id="` + strings.ReplaceAll(id, ".", `\.`) + `"`
		words = append(words, "-e", ran+`.*\/>/d`, "-e", ran+`/,/<\/lrm_resource>/d`)
	}
	return sh.Cmd("sed", words...) + ` "$dir/wanted.xml" >"$dir/verified.xml" || exit
` + verify("verified.xml")
}

// verify fails on errors, but not on warnings, such as those about deprecated syntax.
// crm_verify has one exit status for both, so only its summary tells them apart. The
// three wordings are those of pacemaker 2, 3.0.0 and later versions.
func verify(file sh.Script) sh.Script {
	return `said=$(crm_verify --verbose --xml-file "$dir/` + file + `" 2>&1) || {
rc=$?
case $said in
*'Warnings found during check'*|*'Configuration invalid (with warnings)'*|*'Configuration may need attention'*) ;;
*) printf '%s\n' "$said" >&2; exit $rc ;;
esac
}
`
}

// quorum returns the script that enforces NeedsQuorum.
func (c Configuration) quorum() sh.Script {
	if !c.NeedsQuorum {
		return ""
	}
	return `grep -Eq '^<cib .*have-quorum="(1|true)"' "$dir/live.xml" || {
echo 'this node has no quorum, so the cluster configuration was not changed: bring the missing nodes back, then apply again' >&2
exit 1
}
`
}

// apply sends the difference as one patch and waits for the cluster to settle.
// The patch has no version, because status updates change the version
// constantly.
func apply(draft sh.Script, settle time.Duration) sh.Script {
	s := draft + `crm_diff --no-version --original "$dir/live.xml" --new "$dir/wanted.xml" >"$dir/patch.xml"
[ $? -eq 1 ] || { echo 'crm_diff finds no difference, or failed' >&2; exit 1; }
cibadmin --patch --xml-file "$dir/patch.xml" || exit
`
	if settle > 0 {
		seconds := sh.Script(strconv.FormatInt(int64((settle+time.Second-1)/time.Second), 10))
		s += `crm_resource --wait --timeout=` + seconds + `s || {
rc=$?
echo 'the configuration was changed, but the cluster did not settle within ` + seconds + ` s' >&2
exit $rc
}
`
	}
	return "(\n" + s + ")"
}

// preview prints what pacemaker's scheduler says will start, stop, move or
// restart. It works on the two files; the cluster is only read.
func preview(draft sh.Script) sh.Script {
	return "(\n" + draft + `crm_simulate --simulate --xml-file "$dir/wanted.xml" >"$dir/simulation" || exit
moves=$(sed -n '/^Transition Summary:/,/^$/s/^ *\* *//p' "$dir/simulation") || exit
printf '%s\n' "${moves:-no resource would start, stop, move or restart}"
)`
}
