package nftables

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Probe prints a status word, the desired rules prefixed with "+", and the live
// table prefixed with "=". A "!firewalld" line means that firewalld has rules
// too, and a first line "!other at boot" that a boot would load others. The
// status is one of
//
//	same       the text and the listing match the record
//	none       nft is not installed
//	normal     the "+" lines are the rules as nft lists them
//	refused    nft rejects the rules; the "+" lines are its error
//	noted      the "+" lines are the record, if any
//	ready      nft is installed, which is enough for an absent table
func (t Table) Probe() sh.Script {
	if t.Persistent {
		return t.persistence().Probe()
	}
	noted, wanted := sh.Script(""), sh.Script("echo ready\n")
	if !t.Absent {
		noted, wanted = t.probeNoted(), t.probeWanted()
	}
	return t.probeSaved() + `command -v nft >/dev/null || { echo none; exit 0; }
nl='
'
t=$(nft list tables) || exit
case $nl$t$nl in *"$nl"'table inet firewalld'"$nl"*) b='!firewalld' ;; *) b= ;; esac
` + noted + `case $nl$t$nl in
*"$nl"` + sh.Word(t.table()) + `"$nl"*) l=$(nft -s list ` + sh.Script(t.table()) + `) || exit ;;
*) l= ;;
esac
` + wanted + `if [ -n "$l" ]; then printf '%s\n' "$l" | sed 's/^/=/'; fi
[ -z "$b" ] || echo "$b"`
}

// probeNoted skips the namespace if the table still matches the record. Listing
// errors and dynamic set elements fall through to the full probe.
func (t Table) probeNoted() sh.Script {
	return `f=` + t.notes() + `
if [ -f "$f" ]; then
	w=$(cat "$f") || exit
	if l=$(nft -s list ` + sh.Script(t.table()) + ` 2>&1) && [ "$w" = ` + sh.Script(t.digest()) + `"$nl$l" ]; then echo "same${b:+$nl$b}"; exit; fi
fi
`
}

// probeWanted checks rules on the host itself if an empty namespace rejects
// them, since they may name its interfaces. Unsupported features only fail when
// loaded, so for those the namespace decides.
func (t Table) probeWanted() sh.Script {
	inside := sh.Cmd("sh", "-c", "nft -f - && nft -s list "+t.table())
	return `if w=$(` + sh.Feed([]byte(t.body()), "unshare -n "+inside) + ` 2>&1); then
	echo normal
elif case $w in *'process rule: Operation not supported'*) false ;; esac && w=$(` + sh.Feed([]byte(t.Text()), "nft -c -f -") + ` 2>&1); then
	echo noted
	w=
	if [ -f "$f" ]; then w=$(cat "$f") || exit; fi
else
	echo refused
fi
if [ -n "$w" ]; then printf '%s\n' "$w" | sed 's/^/+/'; fi
`
}

func (t Table) digest() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(t.Text()))) }

// notes returns the path of the task's record file, as a shell word.
func (t Table) notes() sh.Script {
	state := sh.Script(`"$hrun_state"`)
	if t.state != "" {
		state = sh.Word(t.state)
	}
	return state + "/nftables/" + sh.Word(strings.ReplaceAll(strings.TrimPrefix(t.table(), "table "), " ", "-"))
}

// note returns a script that records the text's digest and the resulting nft
// listing.
func (t Table) note() sh.Script {
	return sh.Lines(
		"f="+t.notes(),
		`mkdir -p "${f%/*}"`,
		sh.Group(sh.Lines(sh.Cmd("echo", t.digest()), sh.Script("nft -s list "+t.table())))+` >"$f.new"`,
		`mv "$f.new" "$f"`,
	)
}

// forget returns a script that removes the record.
func (t Table) forget() sh.Script {
	return "f=" + t.notes() + `
if [ -f "$f" ]; then
	rm "$f" && left=$(ls -A "${f%/*}") || exit
	[ -n "$left" ] || rmdir "${f%/*}" || exit
fi`
}

// state is the parsed probe output.
type state struct {
	verdict      string
	wanted, live string // without dynamic set elements
	firewalld    bool   // firewalld has rules too
	otherAtBoot  bool
}

func (t Table) parse(got string) (s state, err error) {
	got, s.otherAtBoot = strings.CutPrefix(got, otherAtBoot)
	head, rest, _ := strings.Cut(got, "\n")
	var wanted, live strings.Builder
	rest, s.firewalld = strings.CutSuffix(rest, "!firewalld\n")
	for line := range strings.Lines(rest) {
		switch line[0] {
		case '+':
			wanted.WriteString(line[1:])
		case '=':
			live.WriteString(line[1:])
		default:
			return s, fmt.Errorf("probe of %s printed %q", t, line)
		}
	}
	switch head {
	case "same", "none", "normal", "refused", "noted", "ready":
		s.verdict, s.wanted, s.live = head, lasting(wanted.String()), lasting(live.String())
		return s, nil
	}
	return s, fmt.Errorf("probe of %s printed %q", t, head)
}

// lasting strips the elements of sets and maps that are dynamic or have a
// timeout.
func lasting(listing string) string {
	var kept, block, elements strings.Builder
	inside, fleeting, listed := false, false, false
	for line := range strings.Lines(listing) {
		words := strings.Fields(line)
		switch {
		case !inside:
			kept.WriteString(line)
			inside = len(words) == 3 && (words[0] == "set" || words[0] == "map") && words[2] == "{"
			if inside {
				fleeting, listed = false, false
			}
			continue
		case listed || len(words) > 1 && words[0] == "elements" && words[1] == "=":
			elements.WriteString(line)
			listed = !strings.HasSuffix(strings.TrimSpace(line), "}")
			continue
		case len(words) > 1 && words[0] == "flags" && (strings.Contains(words[1], "dynamic") || strings.Contains(words[1], "timeout")):
			fleeting = true
		}
		block.WriteString(line)
		if len(words) == 1 && words[0] == "}" {
			body := strings.TrimSuffix(block.String(), line)
			kept.WriteString(body)
			if !fleeting {
				kept.WriteString(elements.String())
			}
			kept.WriteString(line)
			block.Reset()
			elements.Reset()
			inside = false
		}
	}
	return kept.String() + block.String() + elements.String()
}
