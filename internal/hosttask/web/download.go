package web

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Download is a file on a server, for modules that need only its content. Its scripts are
// single commands that set no variables. They fail, with the reason on standard error, unless
// the whole file has arrived.
type Download struct {
	URL      string    // may have credentials; see [Conceal]
	Suffix   sh.Script // an optional shell word that the host appends to URL
	Insecure bool      // do not verify the server's certificate
}

// To returns the script that saves the content in the file that a shell word names.
func (d Download) To(file sh.Script) sh.Script {
	return d.script("file="+file+"\n"+Scratch(`"$(dirname -- "$file")"`), `mv -f -- "$t/body" "$file"`)
}

// Print returns the script that prints the content.
func (d Download) Print() sh.Script { return d.script(Scratch(""), `cat "$t/body"`) }

// Possible returns the test whether the host has a program for the download.
func (d Download) Possible() sh.Script {
	if strings.HasPrefix(d.URL, "file:") {
		return "true"
	}
	return "{ command -v curl >/dev/null || command -v wget >/dev/null || [ -x " + aptHelper + " ]; }"
}

func (d Download) script(scratch, deliver sh.Script) sh.Script {
	r, err := Request{
		Method: "GET", Redirects: "safe", Netrc: true, Agent: DefaultAgent, Timeout: 60, Proxy: true, Verify: !d.Insecure,
		suffix: d.Suffix, contentOnly: true,
	}.To(d.URL)
	if err != nil {
		return sh.Subshell(sh.Cmd("echo", err.Error()) + " >&2; exit 1")
	}
	return sh.Subshell(Helpers + scratch + "since=\n" + r.Fetch() + `case $code in
200) ` + deliver + ` ;;
-1) cat "$t/error" >&2; exit 1 ;;
*) echo "HTTP Error $code:$(sed -n 's/^HTTP[^ ]* [0-9]*//p' "$t/head" | tail -n 1 | tr -d '\r')" >&2; exit 1 ;;
esac`)
}
