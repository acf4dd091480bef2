package web

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Scratch creates the private directory $t for the rest of the script: in the one that the
// shell word names if possible, and otherwise among the temporary files.
func Scratch(parent sh.Script) sh.Script {
	return `t=$(` + hosttask.If(parent != "", "mktemp -d "+parent+"/.hrun.XXXXXX 2>/dev/null || ") + `mktemp -d) || exit
stage=
trap 'rm -rf "$t" ${stage:+"$stage"}' 0
trap 'exit 143' HUP TERM
`
}

// Helpers defines functions that examine the last response. "header NAME" takes a name in
// lower case, and prints the status code for "".
const Helpers = `header() {
	awk -v name="$1" '{ sub(/\r$/, "") }
	/^HTTP\// { value = name == "" ? $2 : "" }
	tolower($0) ~ "^" name ":" { sub(/^[^:]*:[ \t]*/, ""); value = $0 }
	END { print value }' "$t/head"
}
report() {
	printf 'code %s\nurl %s\n' "$code" "$url"
	awk '{ print (FILENAME ~ /head$/ ? "head " : "error ") $0 }' "$t/head" "$t/error"
}
modified() { since=$(date -u -r "$1" '+%a, %d %b %Y %H:%M:%S GMT'); }
`

// Fetch returns the script that sends the request, with If-Modified-Since if $since is set.
// It needs [Scratch] and [Helpers]. It leaves the content in $t/body, the final address in
// $url, and the status in $code, which is -1 if there was no complete response.
//
// The script follows redirects itself, so that curl and wget treat methods and credentials
// alike. Both get the address and the headers from a pipe or a file, never as arguments.
func (r Request) Fetch() sh.Script {
	s := hosttask.Needs("awk", "cat", "sed", "grep") + `: >"$t/head"; : >"$t/error"; url=` + sh.Word(r.URL) + r.suffix + "\n"
	u := r.parsed()
	if u.Scheme == "file" {
		return s + `if cat <` + sh.Word(u.Path) + ` >"$t/body"; then code=200; else code=-1; fi 2>"$t/error"` + "\n"
	}
	switch {
	case r.BodyFile != "":
		s += "data=" + login.Word(r.BodyFile) + `; true <"$data" || exit` + "\n"
	case r.Body != nil:
		s += "data=$t/data; " + sh.Feed(r.Body, `cat >"$data"`) + " || exit\n"
	default:
		s += "data=\n"
	}
	origin := sh.Word(u.Scheme + "://" + u.Host)
	return s + r.netrc() + proxySettings + "hops=0 method=" + sh.Word(r.Method) + `
while :; do
	case $url/ in ` + origin + `[/?]* | ` + sh.Word("https://"+u.Hostname()) + `[/?]*) trusted=yes ;; *) trusted= ;; esac
	: >"$t/body"; : >"$t/last"
` + chooseProxy + `	if command -v curl >/dev/null; then ` + r.curl() + `
	elif wget --version >/dev/null 2>&1; then ` + r.wget() + `
	elif command -v wget >/dev/null; then ` + r.busybox() + `
	` + hosttask.If(r.contentOnly, "elif [ -x "+aptHelper+" ]; then "+r.apt()+"\n") + `else echo 'the host needs curl or wget' >&2; exit 1
	fi
	complete=$?
	cat "$t/last" >>"$t/head"
	if [ $complete != 0 ]; then code=-1; break; fi
	case $url in ftp:*) code=200; break ;; esac
	code=$(header '')
	case $code in 30[12378]) ;; *) break ;; esac
	case $code$method in ` + followed(r.Redirects) + `) ;; *) break ;; esac
	next=$(header location | sed 's/[[:space:]]/%20/g') base=${url%%[?#]*}
	rest=${base#*://}
	case $rest in */*) ;; *) base=$base/ ;; esac
	case $next in *://*) ;; "${url%%:*}":*) next=${next#*:} ;; esac
	case $next in
	http://* | https://* | ftp://*) ;;
	//*) next=${url%%:*}:$next ;;
	/*) next=${url%%:*}://${rest%%/*}$next ;;
	\?*) next=$base$next ;;
	*) case ${next%%[/?]*} in *:*) break ;; esac; [ -n "$next" ] || break; next=${base%/*}/$next ;;
	esac
	[ $((hops += 1)) -le 10 ] || break
	url=$next
` + hosttask.If(r.Redirects == "urllib2" && r.Method == "HEAD", oldUrllib) + `	case $code$method in 30[78]* | *HEAD) ;; 301POST | 30[23]*) method=GET data= ;; *) data= ;; esac
done
[ "$method" != HEAD ] || : >"$t/body"
` + hosttask.If(r.Decompress, `if [ "$code" != -1 ] && [ -s "$t/body" ] && [ "$(header content-encoding)" = gzip ]; then
	gzip -dc <"$t/body" >"$t/plain" 2>"$t/error" && mv "$t/plain" "$t/body" || code=-1
fi
`)
}

// oldUrllib follows a HEAD request with GET, as urllib does before Python 3.13.
const oldUrllib sh.Script = `	case $(python3 -V 2>&1) in 'Python 3.'?.* | 'Python 3.1'[012].*) method=GET ;; esac
`

// netrc sets $netrc to the user's file of passwords, if that has an entry for the server.
func (r Request) netrc() sh.Script {
	return "netrc=\n" + hosttask.If(r.Netrc && r.User == "" && !r.GSSAPI, `if [ -r "${NETRC:-$HOME/.netrc}" ] && `+
		sh.Cmd("awk", "-v", "host="+r.parsed().Hostname(), `/^[ \t]*#/ { next }
	{ for (i = 1; i <= NF; i++) { if (last == "machine" ? $i == host : $i == "default" && last !~ /^(login|password|account)$/) found = 1; last = $i } }
	END { exit !found }`)+` <"${NETRC:-$HOME/.netrc}"; then
	netrc=$t/.netrc; cat <"${NETRC:-$HOME/.netrc}" >"$netrc" || exit
fi
`)
}

// followed returns the pattern of the status codes and methods that are redirected.
func followed(redirects string) sh.Script {
	switch redirects {
	case "all":
		return "3??[A-Z]*"
	case "safe":
		return "???GET | ???HEAD"
	case "urllib2":
		return "???GET | ???HEAD | 30[123]POST"
	}
	return "none"
}

// settings returns the script that prints a client's configuration for one hop: the headers
// that may be sent there, and the credentials. These only go to the first server, or to the
// same host over https.
func (r Request) settings(line func(Header) string, credentials string) sh.Script {
	emit := func(name, text string) (s sh.Script) {
		if name == "authorization" || name == "cookie" {
			s += `[ -z "$trusted" ] || `
		}
		if name == "authorization" {
			s += `[ -n "$netrc" ] || `
		}
		if slices.Contains(r.Unredirected, name) {
			s += `[ $hops != 0 ] || `
		}
		if name == "content-type" || name == "content-length" {
			s += `[ "$hops$data" = "$hops" ] && [ $hops != 0 ] || `
		}
		return s + sh.Cmd("printf", `%s\n`, text) + "\n"
	}
	var s sh.Script
	for _, h := range r.Headers {
		s += emit(strings.ToLower(h.Name), line(h))
	}
	return s + hosttask.If(credentials != "", `[ -z "$trusted" ] || `+sh.Cmd("printf", `%s\n`, credentials)+"\n")
}
