package network

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// readRequest reads the arguments that uri and get_url share.
func readRequest(c *module.Call, timeout int) web.Request {
	c.Require("url")
	r := web.Request{
		Method: "GET", Redirects: "safe", User: c.String("url_username"), Password: c.String("url_password"),
		GSSAPI: c.Bool("use_gssapi", false), Netrc: c.Bool("use_netrc", true),
		Agent: cmp.Or(c.String("http_agent"), web.DefaultAgent), Timeout: max(c.Int("timeout", timeout), 1),
		Proxy: c.Bool("use_proxy", true), Verify: c.Bool("validate_certs", true), Decompress: c.Bool("decompress", true),
		CA: c.String("ca_path"), Certificate: c.String("client_cert"), Key: c.String("client_key"),
		Ciphers: strings.Join(c.Strings("ciphers"), ":"), Socket: c.String("unix_socket"),
	}
	for _, name := range c.Strings("unredirected_headers") {
		r.Unredirected = append(r.Unredirected, strings.ToLower(name))
	}
	for name, v := range c.Dict("headers").All {
		value, err := jinja.String(v)
		if err != nil {
			c.Invalid("headers: %w", err)
		}
		h := web.Header{Name: fmt.Sprint(name), Value: strings.TrimSpace(value)}
		if !h.Valid() {
			c.Invalid("the header %q has an invalid name or value", h.Name)
		}
		r.Headers = append(r.Headers, h)
	}
	if c.Bool("force", false) {
		r.Suggest("Cache-Control", "no-cache")
	}
	return requestTo(c, r, c.String("url"))
}

// requestTo returns a request for another address, which may hold credentials.
func requestTo(c *module.Call, r web.Request, address string) web.Request {
	web.Conceal(c, address)
	r, err := r.To(address)
	if err != nil {
		c.Invalid("%w", err)
	}
	if r.User != "" && !r.GSSAPI && !strings.HasPrefix(r.URL, "ftp:") && c.Bool("force_basic_auth", false) {
		r.Suggest("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(r.User+":"+r.Password)))
		r.User, r.Password, r.Netrc = "", "", false
	}
	return r
}
