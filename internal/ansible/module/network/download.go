package network

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/fileattr"
	"github.com/hrun-dev/hrun/internal/ansible/module/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var (
	nonWord     = lazyregexp.New(`\W+`)
	hexadecimal = lazyregexp.New(`^[0-9a-f]+$`)
)

func getURL(c *module.Call) (module.Result, error) {
	c.Require("dest", "url")
	d := download{
		Request: readRequest(c, 10), Force: c.Bool("force", false), Temporary: c.String("tmp_dest"),
		Into: destination{Path: c.String("dest"), Attributes: fileattr.Read(c.Args), Backup: c.Bool("backup", false)},
	}
	d.readChecksum(c)
	d.Direct = c.Direct
	start := time.Now()
	o, err := c.Do(d)
	result := module.Result{"url": d.Request.URL, "dest": d.Into.Path}
	if err != nil {
		result["changed"] = false
		return result, err
	}
	verdict, look, _ := strings.Cut(o.Before, "\n")
	if o.Planned && c.DryRun && (verdict == due || verdict == unsure) && strings.HasPrefix(d.Request.URL, "http") {
		return result, d.askHead(c, result)
	}
	if o.Planned {
		return result, nil
	}
	result["elapsed"], result["checksum_src"], result["checksum_dest"] = int(time.Since(start)/time.Second), nil, nil
	if verdict != due && verdict != unsure {
		if o.Changed {
			look = strings.TrimPrefix(hostfile.After(o), verdict+"\n")
		}
		return kept(result, verdict, look, o.Changed)
	}
	r, err := web.ParseResponse(o.Stdout)
	result["changed"], result["status_code"], result["msg"] = false, r.Code, r.Message()
	fail := func(message string) (module.Result, error) {
		result["msg"] = message
		return result, errors.New(message)
	}
	switch {
	case err != nil:
		return fail(err.Error())
	case r.Fields[matches] != "":
		delete(result, "status_code")
		result["msg"] = "file already exists"
	case r.Fields["unlisted"] != "":
		return fail(fmt.Sprintf("%s lists no checksum for %s", d.List.Shown(), d.Request.FileName()))
	case r.Fields["wanted"] != "":
		return fail(fmt.Sprintf("the download from %s did not match its checksum: expected %s, got %s", d.Request.Shown(), r.Fields["wanted"], r.Fields["got"]))
	case r.Code == -1:
		return fail(r.Message())
	case r.Fields["dest"] == "":
		result["response"], result["msg"] = r.Message(), "Request failed"
		return result, errors.New("Request failed: " + r.Message())
	}
	for key, field := range map[string]string{"dest": "dest", "src": "src", "checksum_src": "new", "checksum_dest": "old", "md5sum": "md5", "backup_file": "backup"} {
		if r.Fields[field] != "" {
			result[key] = r.Fields[field]
		}
	}
	if f, _, err := hostfile.Parse(look); err == nil && d.Into.leaves(f, r) {
		describeSize(result, r)
		f.Final.Describe(result)
		return result, nil
	}
	result["changed"], err = d.Into.finish(c, r, result)
	return result, err
}

// askHead completes the result of a download with check_mode: true, which tests that the
// server has the file.
func (d download) askHead(c *module.Call, result module.Result) error {
	o, err := c.Do(module.Request{Name: "HEAD " + d.Request.Shown(), Script: d.head() + "report"})
	if err != nil {
		return err
	}
	r, err := web.ParseResponse(o.Before)
	result["status_code"], result["msg"] = r.Code, r.Message()
	if err == nil && r.Code != 200 {
		result["changed"], err = false, errors.New(r.Message())
	}
	return err
}

// kept completes the result for a file whose content was right.
func kept(result module.Result, verdict, look string, changed bool) (module.Result, error) {
	f, _, err := hostfile.Parse(look)
	if err != nil {
		return result, err
	}
	f.Final.Describe(result)
	result["dest"], result["msg"] = f.Path, "file already exists"
	switch fields := strings.Fields(verdict); {
	case verdict == unmodified:
		result["status_code"], result["msg"] = 304, "HTTP Error 304: Not Modified"
	case fields[0] == same && len(fields) == 3:
		maps.Copy(result, module.Result{
			"status_code": 200, "msg": fmt.Sprintf("OK (%d bytes)", f.Final.Size),
			"checksum_src": fields[1], "checksum_dest": fields[1], "md5sum": fields[2],
		})
	case changed:
		result["msg"] = "file already exists; only its attributes changed"
	}
	return result, nil
}

// download is the task of get_url. As in Ansible, a file is up to date if it has the
// checksum, or else if the server says that it is not modified or sends the same content.
type download struct {
	Request   web.Request
	Into      destination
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
	due        = "due"
	matches    = "matches"    // the checksum
	unmodified = "unmodified" // says the server
	same       = "same"       // content, followed by its SHA-1 and MD5 digests
	unsure     = "unsure"     // the file exists, and only a download can tell
	noScratch  = "no tmp_dest"
)

func (d *download) readChecksum(c *module.Call) {
	checksum := strings.TrimSpace(c.String("checksum"))
	algorithm, sum, ok := strings.Cut(checksum, ":")
	d.Algorithm = strings.ToLower(algorithm)
	switch {
	case checksum == "":
	case !ok:
		c.Invalid("write checksum as ALGORITHM:DIGEST or ALGORITHM:URL")
	case !slices.Contains(strings.Fields("md5 sha1 sha224 sha256 sha384 sha512 sha3_224 sha3_256 sha3_384 sha3_512"), d.Algorithm):
		c.Unsupported("hrun has the checksum algorithms md5, sha1, SHA-2 and SHA-3, such as sha256 or sha3_256, but not %q", algorithm)
	case strings.Contains(sum, "://"):
		d.List = requestTo(c, d.Request, sum)
	default:
		if d.Sum = strings.ToLower(nonWord().ReplaceAllString(sum, "")); !hexadecimal().MatchString(d.Sum) {
			c.Invalid("the digest in checksum is not hexadecimal")
		}
	}
}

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
	return module.If(!d.Force && d.Algorithm == "", `if [ -z "$into" ] && [ -f "$dest" ]; then modified "$dest"; fi`+"\n")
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
		rest = module.If(d.Sum == "", `[ ! -f "$dest" ] || verdict=`+unsure+"\n")
	}
	return login.Directory + web.Helpers + d.Into.locate(d.Request) + `judge() {
verdict=` + due + "\n" +
		module.If(d.Temporary != "", "[ -d "+login.Word(d.Temporary)+" ] || { verdict="+sh.Word(noScratch)+"; return; }\n") +
		`[ -f "$dest" ] || [ -n "$into" ] || return 0
` + module.If(d.Sum != "", d.expect()+"if "+d.hasSum()+"; then verdict="+matches+"; return; fi\n"+`[ -n "$into" ] || return 0`+"\n") +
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
		module.If(d.List.URL != "", "if "+has+"; then verdict="+matches+"; return; fi\n") +
		d.conditional() + d.Request.Fetch() + `case $(header '') in '' | 200) rename ;; esac
[ -f "$dest" ] || return 0
` + module.If(d.Algorithm != "", `if `+has+`; then verdict=`+matches+`; elif [ -z "$sum" ]; then verdict=`+unsure+"; fi\nreturn\n") + `case $code in
304) verdict=` + unmodified + ` ;;
200) sum=$(digest sha1 "$dest") || exit
	[ "$sum" != "$(digest sha1 "$t/body")" ] || verdict="` + same + ` $sum $(digest md5 "$dest" 2>/dev/null || echo none)" ;;
*) verdict=` + unsure + ` ;;
esac
`
}

func (d download) Sample() (before, after string) {
	p := hostfile.Path{Name: d.Into.Path}
	return due + "\n" + hostfile.Sample(p, 0, "", ""), matches + "\n" + d.Into.Sample(p, hostfile.Regular)
}

func (d download) Plan(got string) (tasks.Change, error) {
	verdict, look, _ := strings.Cut(got, "\n")
	f, _, err := hostfile.Parse(look)
	if err != nil {
		return tasks.Change{}, err
	}
	step := tasks.Step{
		Op: tasks.Create, Field: "content", Was: "absent", Want: d.Request.Shown(), Do: d.script(), Preview: d.preview(),
		Summary: tasks.Summary{Planned: "would download", Done: "downloaded"},
	}
	switch {
	case verdict == noScratch:
		return tasks.Change{}, fmt.Errorf("tmp_dest %s is not a directory", d.Temporary)
	case f.Orphan || !f.Exists() && strings.HasSuffix(f.Path, "/"):
		return unverified(step), fmt.Errorf("%s %s does not exist", "Destination", f.Path[:max(strings.LastIndexByte(f.Path, '/'), 1)])
	case verdict == unsure:
		step.Op, step.Was, step.Summary.Planned = tasks.Update, "not compared yet", "would download and compare"
	case verdict != due:
		c, settles := d.Into.Plan(f)
		if !settles {
			c = hostfile.Unverified(c, d.Probe())
		}
		return c, d.Into.Unknown(f)
	case f.Exists():
		step.Op, step.Was = tasks.Update, "other content"
	}
	return unverified(step), d.Into.Unknown(f)
}

// preview fails if the server says that it has no such file. Other failures may be due to a
// change that is only planned, or to a server that refuses HEAD.
func (d download) preview() sh.Script {
	return module.If(strings.HasPrefix(d.Request.URL, "http"), "case $( "+sh.Subshell(d.head()+`echo "$code"`)+` 2>/dev/null) in
404 | 410) `+sh.Cmd("echo", "the server does not have "+d.Request.Shown())+` >&2; exit 1 ;;
esac`)
}

// head sends the request with that method.
func (d download) head() sh.Script {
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
	return login.Directory + web.Helpers + d.Into.locate(d.Request) + web.Scratch(parent) + d.expect() +
		module.If(d.List.URL != "", `[ -n "$sum" ] || { report; [ "$code" != 200 ] || echo unlisted yes; exit 0; }
if `+d.hasSum()+`; then report; printf '`+matches+` yes\ndest %s\n' "$dest"; exit 0; fi`+"\n") +
		d.conditional() + d.Request.Fetch() + `report
case $code in 200) ;; 304) [ ! -f "$dest" ] || printf 'dest %s\n' "$dest"; exit 0 ;; *) exit 0 ;; esac
` + module.If(d.Algorithm != "", `got=$(digest `+sh.Word(d.Algorithm)+` "$t/body") || exit
[ "$got" = "$sum" ] || { printf 'wanted %s\ngot %s\n' "$sum" "$got"; exit 0; }
`) + "rename\n" + d.Into.save()
}
