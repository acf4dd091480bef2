package lookup

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/localos/input"
)

func fetch(c Context, address string, o *options) ([]any, error) {
	if err := optionsFromVariables(c, o); err != nil {
		return nil, err
	}
	request, err := newRequest(c, address, o)
	if err != nil {
		return nil, err
	}
	client, err := newClient(c, o)
	if err != nil || o.err != nil {
		return nil, err
	}
	defer client.CloseIdleConnections()
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		return nil, fmt.Errorf("%s: %s", request.URL.Redacted(), response.Status)
	}
	body, err := input.All(c.Context(), response.Body, request.URL.Redacted(), maxOutput)
	if o.flag("split_lines", true) {
		return splitLines(string(body)), err
	}
	return []any{string(body)}, err
}

// optionsFromVariables fills the options that are not given from ansible_lookup_url_*.
func optionsFromVariables(c Context, o *options) error {
	for _, name := range strings.Fields("agent:http_agent unredir_headers:unredirected_headers force timeout follow_redirects ca_path unix_socket ciphers use_gssapi") {
		suffix, option, _ := strings.Cut(name, ":")
		option = cmp.Or(option, suffix)
		if o.given[option] != nil {
			continue
		}
		v, found, err := c.Var("ansible_lookup_url_" + suffix)
		if err != nil {
			return err
		}
		if found {
			o.given[option] = v
		}
	}
	return nil
}

func newRequest(c Context, address string, o *options) (*http.Request, error) {
	request, err := http.NewRequestWithContext(c.Context(), http.MethodGet, address, nil)
	if err != nil {
		return nil, errors.New("the URL is invalid") // it may have a password
	}
	request.Header.Set("User-Agent", o.text("http_agent", "ansible-httpget"))
	if o.flag("force", false) {
		request.Header.Set("Cache-Control", "no-cache")
	}
	if name := o.text("username", ""); name != "" {
		c.Conceal(o.text("password", ""))
		request.SetBasicAuth(name, o.text("password", ""))
	}
	if o.given["headers"] == nil {
		return request, nil
	}
	headers, err := entries(o.given["headers"])
	for name, v := range headers.All {
		text, err := asText(v)
		if err != nil {
			return nil, fmt.Errorf("the header %v: %w", name, err)
		}
		request.Header.Set(fmt.Sprint(name), text)
	}
	if host := request.Header.Get("Host"); host != "" {
		request.Host = host
	}
	return request, err
}

func newClient(c Context, o *options) (*http.Client, error) {
	if o.given["unix_socket"] != nil || o.given["ciphers"] != nil || o.flag("use_gssapi", false) {
		return nil, unmet.Errorf("unix_socket, ciphers and use_gssapi are not supported")
	}
	seconds, err := strconv.ParseFloat(o.text("timeout", "10"), 64)
	if err != nil || seconds <= 0 {
		return nil, errors.New("timeout must be a number of seconds")
	}
	timeout := time.Duration(seconds * float64(time.Second))
	transport := &http.Transport{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: !o.flag("validate_certs", true)},
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := (&net.Dialer{Timeout: timeout}).DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return impatient{conn, timeout}, nil
		},
	}
	if o.flag("use_proxy", true) {
		transport.Proxy = http.ProxyFromEnvironment
	}
	if path := o.text("ca_path", ""); path != "" {
		bundle, _, err := c.Read(path)
		if err != nil {
			return nil, err
		}
		transport.TLSClientConfig.RootCAs = x509.NewCertPool()
		if !transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(bundle) {
			return nil, fmt.Errorf("%s has no certificates", path)
		}
	}
	private, err := names(o.given["unredirected_headers"], ",")
	stay := slices.Contains([]string{"none", "no", "False"}, o.text("follow_redirects", ""))
	return &http.Client{Transport: transport, CheckRedirect: func(next *http.Request, via []*http.Request) error {
		if stay || len(via) >= 10 {
			return http.ErrUseLastResponse
		}
		for _, name := range private {
			next.Header.Del(name)
		}
		return nil
	}}, err
}

// impatient is a connection that fails if the server is silent for too long.
type impatient struct {
	net.Conn
	timeout time.Duration
}

func (c impatient) Read(p []byte) (int, error) {
	if err := c.SetReadDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}
