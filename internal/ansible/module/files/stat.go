package files

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func algorithmArg(c *module.Call) string {
	return c.Choice("checksum_algorithm", "sha1", "md5", "sha224", "sha256", "sha384", "sha512")
}

// inquiry says what stat is to find out.
type inquiry struct {
	follow, checksum, md5, mime, attributes, context bool
	algorithm                                        string
}

func (q inquiry) reading(p hostfile.Path) reading {
	sum := func(key, algorithm string) sh.Script {
		return `case $s in 8*) if [ -r "$p" ] && h=$(` + sh.Word(algorithm+"sum") + ` <"$p"); then echo "` + sh.Word(key) + ` ${h%% *}"; fi ;; esac` + "\n"
	}
	// Only a directory that can be searched shows that a name is absent; otherwise stat says why not.
	script := login.Directory + "p=" + p.Word() + `
if [ ! -e "$p" ]` + module.If(!q.follow, ` && [ ! -L "$p" ]`) + `; then
	case $p in /*) d=$p ;; *) d=./$p ;; esac
	until d=${d%/*}; [ -z "$d" ] || [ -e "$d" ]; do :; done
	if [ -d "$d/" ] && [ -x "$d/" ]; then exit 0; fi
fi
s=$(stat ` + module.If(q.follow, "-L ") + "-c " + sh.Word(entryFormat) + ` -- "$p") || exit
printf '%s\n' "$s"
[ ! -r "$p" ] || echo readable; [ ! -w "$p" ] || echo writeable; [ ! -x "$p" ] || echo executable
case $s in a*) printf 'lnk_target %s\nlnk_source %s\n' "$(readlink -- "$p")" "$(realpath -m -- "$p" 2>/dev/null || readlink -f -- "$p")" ;; esac
` + module.If(q.checksum, sum("checksum", q.algorithm)) + module.If(q.md5, sum("md5", "md5")) +
		module.If(q.mime, `if [ -e "$p" ] && command -v file >/dev/null; then printf 'mime '; file -b --mime-type --mime-encoding -- "$p" || echo; fi`+"\n") +
		module.If(q.attributes, `if command -v lsattr >/dev/null; then printf 'lsattr '; lsattr -vd -- "$p" 2>/dev/null || echo; fi`+"\n") +
		module.If(q.context, `if `+atomicwrite.SELinux+`; then stat -c 'context %C' -- "$p"; fi`+"\n")
	r := reading{Name: "stat " + p.Name, Script: script, Of: effect.Path.Of(p.Name)}
	if q.algorithm == "sha1" && !q.md5 && !q.context {
		r.Ask = statQuestion(script, p, q.checksum, q.mime, q.attributes)
	}
	return r
}

func runStat(c *module.Call) (module.Result, error) {
	c.Require("path")
	q := inquiry{
		follow: c.Bool("follow", false), checksum: c.Bool("get_checksum", true), algorithm: algorithmArg(c), md5: c.Bool("get_md5", false),
		mime: c.Bool("get_mime", true), attributes: c.Bool("get_attributes", true), context: c.Bool("get_selinux_context", false),
	}
	o, err := c.Do(q.reading(pathArg(c, "path")))
	if err != nil {
		for _, cause := range []string{"Permission denied", "Not a directory"} {
			if strings.Contains(o.Stderr+err.Error(), cause) {
				return module.Result{"msg": cause}, err
			}
		}
		return nil, err
	}
	if o.After == "" {
		return module.Result{"stat": map[string]any{"exists": false}}, nil
	}
	record, rest, _ := strings.Cut(o.After, recordEnd)
	e, err := parseEntry(record)
	if err != nil {
		return nil, err
	}
	stat := e.result(e.name)
	stat["exists"], stat["readable"], stat["writeable"], stat["executable"] = true, false, false, false
	stat["block_size"], stat["device_type"] = e.ioBlock, int64(e.major&0xfff<<8|e.major&^0xfff<<32|e.minor&0xff|e.minor&^0xff<<12)
	if e.user == "" {
		delete(stat, "pw_name")
	}
	if e.group == "" {
		delete(stat, "gr_name")
	}
	if q.mime {
		stat["mimetype"], stat["charset"] = "unknown", "unknown"
	}
	if q.attributes {
		stat["version"], stat["attributes"], stat["attr_flags"] = nil, []any{}, ""
	}
	if c.Bool("get_selinux_context", false) {
		stat["selinux_context"] = []any{nil, nil, nil} // without SELinux
	}
	addDetails(stat, rest)
	return module.Result{"stat": map[string]any(stat)}, nil
}

// addDetails reads the lines that follow the status.
func addDetails(stat module.Result, lines string) {
	for line := range strings.Lines(lines) {
		switch key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " "); key {
		case "readable", "writeable", "executable":
			stat[key] = true
		case "lnk_target", "lnk_source", "checksum", "md5":
			stat[key] = value
		case "context":
			stat["selinux_context"] = strings.SplitN(value, ":", 4)
		case "mime":
			if kind, charset, ok := strings.Cut(value, "; charset="); ok {
				stat["mimetype"], stat["charset"] = kind, charset
			}
		case "lsattr":
			if f := strings.Fields(value); len(f) > 2 {
				flags := strings.ReplaceAll(f[1], "-", "")
				stat["version"], stat["attr_flags"], stat["attributes"] = f[0], flags, flagNames(flags)
			}
		}
	}
}

func flagNames(flags string) []any {
	known := map[rune]string{
		'a': "append", 'A': "noatime", 'c': "compressed", 'C': "nocow", 'd': "nodump", 'D': "dirsync", 'e': "extents", 'E': "encrypted",
		'i': "immutable", 'I': "indexed", 'j': "journalled", 'N': "inline", 's': "zero", 'S': "synchronous", 't': "notail", 'T': "blockroot", 'u': "undelete",
	}
	names := []any{}
	for _, flag := range flags {
		if name, ok := known[flag]; ok {
			names = append(names, name)
		}
	}
	return names
}
