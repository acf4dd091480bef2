package labtest

import (
	"bufio"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"testing"
	"time"
)

// Clients request a page continuously, one request at a time.
type Clients struct {
	end   context.CancelFunc
	ended chan error
	seen  Outage
}

// Outage is the downtime that the clients observed.
type Outage struct {
	Longest     time.Duration // between two answers
	Asked, Lost int           // requests
}

// Watch starts clients in the network of a container. An answer counts if it comes in
// time, with status 200. HTTPS certificates are not verified.
func (l *Lab) Watch(t testing.TB, machine, url string, timeout time.Duration) *Clients {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if password, ok := request.URL.User.Password(); ok {
		request.SetBasicAuth(request.URL.User.Username(), password)
	}
	ctx, end := context.WithCancel(context.WithoutCancel(t.Context()))
	t.Cleanup(end)
	c := &Clients{end: end, ended: make(chan error, 1)}
	go func() {
		c.ended <- l.within(machine, func() error {
			for last := time.Now(); ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
				err := ask(request, timeout)
				c.seen.Asked++
				c.seen.Longest = max(c.seen.Longest, time.Since(last))
				if err != nil {
					c.seen.Lost++
				} else {
					last = time.Now()
				}
			}
			return nil
		})
	}()
	return c
}

// End stops the clients.
func (c *Clients) End(t testing.TB) Outage {
	t.Helper()
	c.end()
	if err := <-c.ended; err != nil {
		t.Fatal(err)
	}
	return c.seen
}

// ask avoids http.Client, which dials in another goroutine and so outside the
// network namespace.
func ask(request *http.Request, timeout time.Duration) error {
	conn, err := net.DialTimeout("tcp", request.URL.Host, timeout)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	if request.URL.Scheme == "https" {
		conn = tls.Client(conn, &tls.Config{InsecureSkipVerify: true, ServerName: request.URL.Hostname()})
	}
	if err := request.Write(conn); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return &net.AddrError{Err: response.Status, Addr: request.URL.Host}
	}
	return nil
}
