// Package outage measures the client impact of a change from the hosts
// themselves: how long a service was down, and whether two nodes ever held its
// VIP. Polling and monitoring continue across stages, and stop when the run
// ends at the latest; see package guard.
//
// Unsupported: This package exists for hrun's own use. Programs that import it
// keep working, but new ones should not use it.
package outage

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/hrun-dev/hrun/tasks/internal/curl"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Request is the check that a client makes: an HTTP request or a plain TCP
// connection.
type Request struct {
	// URL is an http:// or https:// URL without credentials. Status 200 counts
	// as success. Certificates are not verified.
	URL string

	// Address is a HOST:PORT to use instead of URL. Any established connection
	// counts as success.
	Address string

	User     string // for basic authentication; empty means none
	Password sh.Secret

	// WellKnown marks the password as public, so that it is not masked in
	// output.
	WellKnown bool
}

// String returns the target, such as "http://192.0.2.1:80/" or
// "192.0.2.1:6443".
func (r Request) String() string {
	if r.URL != "" {
		return r.URL
	}
	return r.Address
}

// Validate checks the target and the credentials.
func (r Request) Validate() error {
	var errs []error
	u, err := url.Parse(r.URL)
	switch {
	case (r.URL == "") == (r.Address == ""):
		errs = append(errs, errors.New("set exactly one of URL and Address"))
	case r.URL == "":
		if a, err := url.Parse("telnet://" + r.Address); err != nil || a.Hostname() == "" || a.Port() == "" || a.Host != r.Address {
			errs = append(errs, fmt.Errorf("%q is not HOST:PORT", r.Address))
		}
		if r.User != "" {
			errs = append(errs, errors.New("setting User requires a URL"))
		}
	case err != nil:
		errs = append(errs, err)
	case u.Scheme != "http" && u.Scheme != "https" || u.Host == "":
		errs = append(errs, fmt.Errorf("invalid URL %q: want http:// or https:// and a host", r.URL))
	case u.User != nil:
		errs = append(errs, errors.New("do not put credentials in the URL; use the User and Password fields"))
	}
	if strings.ContainsAny(r.User, ":\r\n") || strings.ContainsAny(r.Password.Reveal(), "\r\n") || r.User == "" && !r.Password.IsZero() {
		errs = append(errs, errors.New("a Password requires a User; neither may contain a newline, and User may not contain a colon"))
	}
	return errors.Join(errs...)
}

// config returns the curl(1) configuration. It ignores the host's settings and
// proxies, and times out after one second.
func (r Request) config() string {
	target := r.URL
	if target == "" {
		target = "telnet://" + r.Address // connects without sending anything
	}
	config := "url = " + curl.Word(target) + "\nmax-time = 1\nsilent\ngloboff\ninsecure\nnoproxy = \"*\"\noutput = \"/dev/null\"\n"
	if r.User != "" {
		config += "user = " + curl.Word(r.User+":"+r.Password.Reveal()) + "\n"
	}
	return config
}

// good returns a pattern for the log line of a successful request.
func (r Request) good() string {
	if r.URL == "" {
		return `^[0-9.]* [0-9]* [0-9.]*[1-9]`
	}
	return `^[0-9.]* 200 `
}
