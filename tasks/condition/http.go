package condition

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/internal/curl"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// HTTP checks the status and body of a URL requested from the host. It does not
// follow redirects. The host needs curl(1).
type HTTP struct {
	URL      string    // http:// or https://, without credentials
	Status   int       // 100 to 599; 0 means 200
	Contains string    // exact text that the body must contain; empty means any body
	User     string    // for basic authentication; empty means none
	Password sh.Secret // password for User
	Insecure bool      // accept any certificate

	// WellKnown marks the password as public, so that it is not masked in
	// output.
	WellKnown bool

	Within time.Duration // total timeout, in whole seconds; 0 means 10 s
}

var _ Condition = HTTP{}

func (h HTTP) status() string {
	if h.Status == 0 {
		return "200"
	}
	return strconv.Itoa(h.Status)
}

func (h HTTP) String() string {
	s := h.URL + " answers " + h.status()
	if h.User != "" {
		s += " to " + h.User
	}
	if h.Contains != "" {
		s += fmt.Sprintf(" with %q", h.Contains)
	}
	return s
}

// Secrets returns the password, unless WellKnown is set.
func (h HTTP) Secrets() []sh.Secret {
	if h.WellKnown {
		return nil
	}
	return []sh.Secret{h.Password}
}

// Validate checks the URL, status, credentials and timeout.
func (h HTTP) Validate() error {
	var errs []error
	u, err := url.Parse(h.URL)
	switch {
	case err != nil:
		errs = append(errs, err)
	case u.Scheme != "http" && u.Scheme != "https" || u.Host == "":
		errs = append(errs, fmt.Errorf("invalid URL %q: want http:// or https:// and a host", h.URL))
	case u.User != nil:
		errs = append(errs, errors.New("do not put credentials in the URL; use the User and Password fields"))
	}
	if h.Status != 0 && (h.Status < 100 || h.Status > 599) {
		errs = append(errs, fmt.Errorf("%d is not an HTTP status code", h.Status))
	}
	if strings.ContainsAny(h.User, ":\r\n") || strings.ContainsAny(h.Password.Reveal(), "\r\n") || h.User == "" && !h.Password.IsZero() {
		errs = append(errs, errors.New("a Password requires a User; neither may contain a newline, and User may not contain a colon"))
	}
	return errors.Join(append(errs, checkBound(h.Within))...)
}

// Look runs curl with its options on standard input, because arguments are
// visible to all users. A remote failure means that the condition does not
// hold; a failure of curl itself is an error. See the exit codes in curl(1).
func (h HTTP) Look() sh.Script {
	config := "url = " + curl.Word(h.URL) + "\nmax-time = " + seconds(h.Within, 10*time.Second) +
		"\nsilent\nshow-error\ngloboff\nwrite-out = \"\\n%{http_code}\"\n"
	if h.Insecure {
		config += "insecure\n"
	}
	if h.User != "" {
		config += "user = " + curl.Word(h.User+":"+h.Password.Reveal()) + "\n"
	}
	text := sh.Script("exit 0")
	if h.Contains != "" {
		text = `case $page in *` + sh.Word(h.Contains) + `*) exit 0 ;; esac
echo 'the page does not say so'; exit 1`
	}
	return `command -v curl >/dev/null || { echo 'curl is not installed' >&2; exit 2; }
page=$({ ` + sh.Feed([]byte(config), "curl --disable --config - 2>&1") + `; echo " $?"; } | tr -d '\000')
answer=${page##*
}
page=${page%
*}
case $answer in
*' '[1-4]|*' 27'|*' 43'|*' 48'|*' 77') printf '%s\n' "$page" >&2; exit 2 ;;
` + sh.Script(h.status()) + `' 0') ` + text + ` ;;
[1-5][0-9][0-9]' 0') echo "status ${answer% 0}"; exit 1 ;;
[0-5][0-9][0-9]' '*) printf '%s\n' "$page" | sed -n '/^curl: (/p'; exit 1 ;;
*) printf '%s\n' "$page" >&2; exit 2 ;;
esac`
}
