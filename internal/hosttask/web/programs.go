package web

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// path returns an option with a path as its value, or nothing.
func path(option, name string) sh.Script {
	return hosttask.If(name != "", " "+sh.Script(option)+" "+login.Word(name))
}

func (r Request) curl() sh.Script {
	quote := func(s string) string {
		return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(s) + `"`
	}
	line := func(h Header) string {
		if h.Value == "" { // with a colon, curl would leave it out
			return "header = " + quote(h.Name+";")
		}
		return "header = " + quote(h.Name+": "+h.Value)
	}
	var credentials string
	switch user := "user = " + quote(r.User+":"+r.Password); {
	case r.GSSAPI:
		credentials = "negotiate\n" + user
	case r.User != "":
		credentials = "anyauth\n" + user
	}
	timeout := strconv.Itoa(r.Timeout)
	return `
	case $method in HEAD) set -- --head ;; *) set -- -X "$method" ;; esac
	case $method${data:+:} in
	*:) set -- "$@" --data-binary "@$data" ;;
	POST | PUT | PATCH) set -- "$@" -H 'Content-Length: 0' ;;
	esac
	case $url in ftp:*) set -- ;; esac
	{ printf 'url = %s\n' "$url"
` + r.settings(line, credentials) + "	} | " +
		sh.Cmd("curl", "-q", "-K", "-", "-sSg", "--http1.1", "-H", "Expect:", "-A", r.Agent, "--connect-timeout", timeout, "-Y", "1", "-y", timeout) +
		hosttask.If(!r.Proxy, " --noproxy '*'") + hosttask.If(!r.Verify, " -k") + ` ${netrc:+${trusted:+--netrc-file "$netrc"}}` +
		hosttask.If(r.Ciphers != "", " --ciphers "+sh.Word(r.Ciphers)) +
		path("--cacert", r.CA) + path("--cert", r.Certificate) + path("--key", r.Key) + path("--unix-socket", r.Socket) +
		` ${since:+-H "If-Modified-Since: $since"} -b "$t/jar" -c "$t/jar" -D "$t/last" -o "$t/body" "$@" 2>"$t/error"`
}

const needsCurl sh.Script = `echo 'this request needs curl on the host' >&2; exit 1`

// unindent takes the headers out of wget's log.
const unindent sh.Script = `sed -n 's/^  //p' "$t/log" >"$t/last"; sed '/^  /d' "$t/log" >"$t/error"`

// wget uses GNU wget, which exits with 6 or 8 for responses that it takes as errors. It also
// complains about some redirects that it is not going to follow.
func (r Request) wget() sh.Script {
	if r.GSSAPI || r.Socket != "" || r.Ciphers != "" || strings.TrimSpace(r.Password) != r.Password {
		return needsCurl
	}
	var credentials string
	if r.User != "" {
		credentials = "user = " + r.User + "\npassword = " + r.Password
	}
	return `
	{ echo 'verbose = off'
` + r.settings(func(h Header) string { return "header = " + h.Name + ": " + h.Value }, credentials) + `	} >"$t/config"
	printf '%s\n' "$url" >"$t/url"; : >>"$t/jar"
	set -- -e netrc=off; [ -z "$netrc" ] || [ -z "$trusted" ] || set -- --auth-no-challenge
	set -- "$@" ${SSL_CERT_FILE:+"--ca-certificate=$SSL_CERT_FILE"} ${SSL_CERT_DIR:+"--ca-directory=$SSL_CERT_DIR"}
	HOME=$t wget --config="$t/config" "$@" -S -t 1 --max-redirect=0 --content-on-error --no-http-keep-alive --no-hsts ` + sh.Cmd("-T", strconv.Itoa(r.Timeout), "-U", r.Agent) +
		hosttask.If(!r.Proxy, " --no-proxy") + hosttask.If(!r.Verify, " --no-check-certificate") +
		path("--ca-certificate", r.CA) + path("--certificate", r.Certificate) + path("--private-key", r.Key) +
		` --method="$method" ${data:+"--body-file=$data"} ${since:+"--header=If-Modified-Since: $since"} \
		--load-cookies "$t/jar" --save-cookies "$t/jar" --keep-session-cookies -i "$t/url" -O "$t/body" 2>"$t/log"
	rc=$?
	` + unindent + `
	case $rc$url in 0* | [68]http*) ;; *) grep -q 'Unsupported scheme' "$t/error" ;; esac`
}

// busybox uses its wget, which follows redirects itself, takes everything as arguments, and
// stops at the status line of an error. Some builds cannot check certificates, and say so.
// It gets no timeout, because some builds crash with -T.
func (r Request) busybox() sh.Script {
	custom := slices.ContainsFunc(r.Headers, func(h Header) bool { return h != Header{"Cache-Control", "no-cache"} })
	if custom || r.Method != "GET" || r.Body != nil || r.GSSAPI || r.Redirects == "none" || r.User+r.BodyFile+r.CA+r.Certificate+r.Ciphers+r.Socket != "" {
		return needsCurl
	}
	return `
	wget -S ` + sh.Cmd("-U", r.Agent) + hosttask.If(!r.Proxy, " -Y off") + hosttask.If(!r.Verify, " --no-check-certificate") +
		hosttask.If(len(r.Headers) > 0, " --header 'Cache-Control: no-cache'") + ` ${since:+--header "If-Modified-Since: $since"} -O "$t/body" "$url" 2>"$t/log"
	rc=$?
	` + unindent + "\n" + hosttask.If(r.Verify, `	if grep -q 'validation not implemented' "$t/error"; then echo 'the wget of this host cannot check certificates: install curl' >&2; exit 1; fi`) + `
	[ $rc = 0 ] || grep -q 'server returned error: HTTP' "$t/error"`
}

const aptHelper sh.Script = "/usr/lib/apt/apt-helper"

// apt uses its downloader, because minimal Debian systems have no other. That follows
// redirects itself, and tells only the status of an error. It reads credentials from a file
// that cannot quote spaces.
func (r Request) apt() sh.Script {
	if strings.ContainsAny(r.User+r.Password, " \t") {
		return needsCurl
	}
	u := r.parsed()
	entry := "machine " + u.Scheme + "://" + u.Host + " login " + r.User + " password " + r.Password
	return `
	rm "$t/body"; ` + hosttask.If(r.User != "", sh.Cmd("printf", `%s\n`, entry)) + ` >"$t/auth"
	[ -z "$proxy" ] && via=DIRECT || via=
	if ` + aptHelper + ` -o "Acquire::http::Proxy=$via" -o "Acquire::https::Proxy=$via" \
		-qq -o APT::Sandbox::User=root -o Acquire::Retries=0` + hosttask.If(r.User != "", ` -o "Dir::Etc::netrc=$t/auth"`) +
		hosttask.If(!r.Verify, " -o Acquire::https::Verify-Peer=false -o Acquire::https::Verify-Host=false") + ` download-file "$url" "$t/body" >"$t/error" 2>&1
	then echo 'HTTP/1.1 200 OK'
	else sed -n 's/^E: .*  \([45][0-9][0-9]\)  \([^[]*[^[ ]\).*/HTTP\/1.1 \1 \2/p' "$t/error" | grep .
	fi >"$t/last"`
}
