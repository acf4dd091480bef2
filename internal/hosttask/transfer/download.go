// Package transfer has the task that saves a URL as a file.
package transfer

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var (
	nonWord     = lazyregexp.New(`\W+`)
	hexadecimal = lazyregexp.New(`^[0-9a-f]+$`)
)

// Download is the task of get_url. As in Ansible, a file is up to date if it has the
// checksum, or else if the server says that it is not modified or sends the same content.
type Download = download

type download struct {
	Request   web.Request
	Into      Destination
	Force     bool
	Temporary string // the directory to download to; empty means that of the file

	Algorithm string      // empty without a checksum
	Sum       string      // or else
	List      web.Request // has it

	// Direct leaves it to the download to find out whether the file is up to date, so that the
	// server gets one request. Otherwise the probe asks, so that a check can tell.
	Direct bool
}

// The first line of a download's probe.
const (
	Due        = "due"
	Matches    = "matches"    // the checksum
	Unmodified = "unmodified" // says the server
	Same       = "same"       // content, followed by its SHA-1 and MD5 digests
	Unsure     = "unsure"     // the file exists, and only a download can tell
	noScratch  = "no tmp_dest"
)

func (d download) String() string { return "download " + d.Request.Shown() + " to " + d.Into.Path }

// expect sets $sum to the checksum, or to nothing if it cannot be found. A list has one
// checksum, or lines as sha256sum(1) prints them with or without --tag.
func (d download) expect() sh.Script {
	if d.List.URL == "" {
		return "since= sum=" + sh.Word(d.Sum) + "\n"
	}
	return "since= sum=\n" + d.List.Fetch() + `[ "$code" != 200 ] || sum=$(` + sh.Cmd("awk", "-v", "name="+d.Request.FileName()) + ` '{ sub(/\r$/, "") }
	NF { lines++; only = NF == 1 ? $1 : ""; sum = $1; file = $0; sub(/^[ \t]*[^ \t]+[ \t]+\*?/, "", file) }
	/^[A-Za-z0-9-]+ ?\(.*\) ?= / { sum = $NF; file = $0; sub(/^[^(]*\(/, "", file); sub(/\) ?= .*/, "", file) }
	NF { sub(/^[.\/]+/, "", file); if (file == name && found == "") found = sum }
	END { sum = tolower(lines == 1 && only != "" ? only : found); gsub(/[^0-9a-z]/, "", sum); print sum }' "$t/body")
`
}

// conditional sets $since if the server may answer that the file is up to date.
func (d download) conditional() sh.Script {
	return hosttask.If(!d.Force && d.Algorithm == "", `if [ -z "$into" ] && [ -f "$dest" ]; then modified "$dest"; fi`+"\n")
}

// hasSum tests whether $dest has the checksum in $sum.
func (d download) hasSum() sh.Script {
	return `[ -f "$dest" ] && [ -n "$sum" ] && [ "$(digest ` + sh.Word(d.Algorithm) + ` "$dest")" = "$sum" ]`
}

func (d download) Outbound() bool { return !d.Direct }

// Similar returns the download whose probe shows, without a request, that the file has its checksum.
func (d download) Similar() tasks.Task {
	d.Direct = true
	return d
}

// Probe prints its verdict, and then looks at the file.
func (d download) Probe() sh.Script {
	look := d.Into.Look(hostfile.Path{})
	look.Follow = true
	rest := d.ask()
	if d.Direct {
		rest = hosttask.If(d.Sum == "", `[ ! -f "$dest" ] || verdict=`+Unsure+"\n")
	}
	return login.Directory + web.Helpers + d.Into.Locate(d.Request) + `judge() {
verdict=` + Due + "\n" +
		hosttask.If(d.Temporary != "", "[ -d "+login.Word(d.Temporary)+" ] || { verdict="+sh.Word(noScratch)+"; return; }\n") +
		`[ -f "$dest" ] || [ -n "$into" ] || return 0
` + hosttask.If(d.Sum != "", d.expect()+"if "+d.hasSum()+"; then verdict="+Matches+"; return; fi\n"+`[ -n "$into" ] || return 0`+"\n") +
		rest + `}
judge
echo "$verdict"
` + sh.Subshell(look.ProbeAt(`"$dest"`))
}

// ask gets the verdict on a file that may be there already from the server. It stops after about
// 1 MiB, because a probe may run many times.
func (d download) ask() sh.Script {
	has := d.hasSum()
	return web.Scratch("") + "trap '' XFSZ; ulimit -f 2048\n" + d.expect() +
		hosttask.If(d.List.URL != "", "if "+has+"; then verdict="+Matches+"; return; fi\n") +
		d.conditional() + d.Request.Fetch() + `case $(header '') in '' | 200) rename ;; esac
[ -f "$dest" ] || return 0
` + hosttask.If(d.Algorithm != "", `if `+has+`; then verdict=`+Matches+`; elif [ -z "$sum" ]; then verdict=`+Unsure+"; fi\nreturn\n") + `case $code in
304) verdict=` + Unmodified + ` ;;
200) sum=$(digest sha1 "$dest") || exit
	[ "$sum" != "$(digest sha1 "$t/body")" ] || verdict="` + Same + ` $sum $(digest md5 "$dest" 2>/dev/null || echo none)" ;;
*) verdict=` + Unsure + ` ;;
esac
`
}

func (d download) Sample() (before, after string) {
	p := hostfile.Path{Name: d.Into.Path}
	if strings.HasSuffix(p.Name, "/") {
		p.Name += d.Request.FileName()
	}
	return Due + "\n" + hostfile.Sample(p, 0, "", ""), Matches + "\n" + d.Into.Sample(p, hostfile.Regular)
}

func (d download) Plan(got string) (tasks.Change, error) {
	verdict, look, _ := strings.Cut(got, "\n")
	f, _, err := hostfile.Parse(look)
	if err != nil {
		return tasks.Change{}, err
	}
	step := tasks.Step{
		Op: tasks.Create, Field: "content", Was: "absent", Want: d.Request.Shown(), Do: d.script(), Preview: d.Preview(),
		Summary: tasks.Summary{Planned: "would download", Done: "downloaded"},
	}
	switch {
	case verdict == noScratch:
		return tasks.Change{}, fmt.Errorf("tmp_dest %s is not a directory", d.Temporary)
	case f.Orphan || !f.Exists() && strings.HasSuffix(f.Path, "/"):
		return Unverified(step), fmt.Errorf("%s %s does not exist", "Destination", f.Path[:max(strings.LastIndexByte(f.Path, '/'), 1)])
	case verdict == Unsure:
		step.Op, step.Was, step.Summary.Planned = tasks.Update, "not compared yet", "would download and compare"
	case verdict != Due:
		c, settles := d.Into.Plan(f)
		if !settles {
			c = hostfile.Unverified(c, d.Probe())
		}
		return c, d.Into.Unknown(f)
	case f.Exists():
		step.Op, step.Was = tasks.Update, "other content"
	}
	return Unverified(step), d.Into.Unknown(f)
}

// Preview fails if the server says that it has no such file. Other failures may be due to a
// change that is only planned, or to a server that refuses HEAD.
func (d download) Preview() sh.Script {
	return hosttask.If(strings.HasPrefix(d.Request.URL, "http"), "case $( "+sh.Subshell(d.Head()+`echo "$code"`)+` 2>/dev/null) in
404 | 410) `+sh.Cmd("echo", "the server does not have "+d.Request.Shown())+` >&2; exit 1 ;;
esac`)
}

// Head sends the request with that method.
func (d download) Head() sh.Script {
	d.Request.Method = "HEAD"
	return login.Directory + web.Helpers + web.Scratch("") + "since=\n" + d.Request.Fetch()
}

// script downloads, and reports the response.
func (d download) script() sh.Script {
	// A file that exists is probably up to date, and then its directory should keep its time.
	parent := sh.Script(`"$(if [ -f "$dest" ]; then printf %s "${TMPDIR:-/var/tmp}"; else dirname -- "$dest"; fi)"`)
	if d.Temporary != "" {
		parent = login.Word(d.Temporary)
	}
	return login.Directory + web.Helpers + d.Into.Locate(d.Request) + web.Scratch(parent) + d.expect() +
		hosttask.If(d.List.URL != "", `[ -n "$sum" ] || { report; [ "$code" != 200 ] || echo unlisted yes; exit 0; }
if `+d.hasSum()+`; then report; printf '`+Matches+` yes\ndest %s\n' "$dest"; exit 0; fi`+"\n") +
		d.conditional() + d.Request.Fetch() + `report
case $code in 200) ;; 304) [ ! -f "$dest" ] || printf 'dest %s\n' "$dest"; exit 0 ;; *) exit 0 ;; esac
` + hosttask.If(d.Algorithm != "", `got=$(digest `+sh.Word(d.Algorithm)+` "$t/body") || exit
[ "$got" = "$sum" ] || { printf 'wanted %s\ngot %s\n' "$sum" "$got"; exit 0; }
`) + "rename\n" + d.Into.Save()
}

// Unverified returns a change whose script reports what it has done. Another probe could
// not confirm it, because a server may answer differently every time.
func Unverified(step tasks.Step) tasks.Change {
	return tasks.Change{Always: true, Steps: []tasks.Step{step}}
}
