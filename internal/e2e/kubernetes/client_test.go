//go:build lab && soak

package kubernetes_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// client behaves like a controller: it holds a watch, renews a lease every second,
// and creates ten objects a second, one at a time. It has a namespace of its own.
type client struct {
	name, url string
	http      *http.Client
	stop      func()

	mu       sync.Mutex
	written  []string // objects whose creation was confirmed
	watched  map[string]bool
	renewals int       // value of the last confirmed renewal
	peer     string    // name in the certificate behind the last write
	answered time.Time // of the last write
	noticed  disruption
}

// disruption is what a client noticed of an event.
type disruption struct {
	gap             time.Duration // longest time between two confirmed writes
	failed, watches int           // requests that failed, and watches that ended
}

// object has the fields of all responses that the client reads.
type object struct {
	Metadata struct{ Name, ResourceVersion string }
	Spec     struct{ LeaseTransitions int }
	Items    []object
}

func newClient(c *controlPlane, name, port string) *client {
	return &client{name: name, url: "https://" + vip + ":" + port, watched: map[string]bool{}, http: &http.Client{Transport: &http.Transport{
		// Like client-go, it detects dead connections by pings and TCP keepalives.
		DialContext: c.lab.Dialer(bastion), TLSClientConfig: c.ca.Trust(), ForceAttemptHTTP2: true,
		HTTP2: &http.HTTP2Config{SendPingTimeout: 30 * time.Second},
	}}}
}

func (c *client) objects() string { return "/api/v1/namespaces/" + c.name + "/configmaps" }

func (c *client) leases() string {
	return "/apis/coordination.k8s.io/v1/namespaces/" + c.name + "/leases"
}

func named(name string) string { return fmt.Sprintf(`{"metadata":{"name":%q}}`, name) }

func (c *client) open(ctx context.Context, method, path, body string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, c.url+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := c.http.Do(request)
	if err == nil && response.StatusCode >= 300 {
		defer response.Body.Close()
		why, _ := io.ReadAll(response.Body)
		return nil, fmt.Errorf("%s %s: %s", method, path, why)
	}
	return response, err
}

// call also returns the name in the peer's certificate.
func (c *client) call(method, path, body string) (o object, peer string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	response, err := c.open(ctx, method, path, body)
	if err != nil {
		return o, "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil {
		err = json.Unmarshal(text, &o)
	}
	return o, response.TLS.PeerCertificates[0].Subject.CommonName, err
}

func (c *client) mustCall(t *testing.T, method, path, body string) object {
	t.Helper()
	o, _, err := c.call(method, path, body)
	must(t, err)
	return o
}

func (c *client) locked(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func (c *client) start(t *testing.T) {
	c.mustCall(t, http.MethodPost, "/api/v1/namespaces", named(c.name))
	c.mustCall(t, http.MethodPost, c.leases(), named("leader"))
	c.answered = time.Now()
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	every := func(interval time.Duration, do func(n int)) {
		running.Go(func() {
			for n, tick := 1, time.Tick(interval); ctx.Err() == nil; n++ {
				do(n)
				<-tick
			}
		})
	}
	every(100*time.Millisecond, c.create)
	every(time.Second, c.renew)
	version := ""
	every(time.Second, func(int) { version = c.watch(ctx, version) })
	c.stop = func() { cancel(); running.Wait() }
	t.Cleanup(c.stop)
}

func (c *client) create(n int) {
	o, peer, err := c.call(http.MethodPost, c.objects(), named(fmt.Sprint("object-", n)))
	c.locked(func() {
		if err != nil {
			c.noticed.failed++
			return
		}
		c.noticed.gap = max(c.noticed.gap, time.Since(c.answered))
		c.written, c.peer, c.answered = append(c.written, o.Metadata.Name), peer, time.Now()
	})
}

func (c *client) renew(n int) {
	now := time.Now().UTC().Format("2006-01-02T15:04:05.000000Z")
	_, _, err := c.call(http.MethodPatch, c.leases()+"/leader", fmt.Sprintf(`{"spec":{"renewTime":%q,"leaseTransitions":%d}}`, now, n))
	c.locked(func() {
		if err != nil {
			c.noticed.failed++
			return
		}
		c.renewals = n
	})
}

type event struct {
	Type   string
	Object object
}

// watch follows the objects until the connection ends, and returns the version to
// resume from. Without a version, it lists them first.
func (c *client) watch(ctx context.Context, version string) string {
	if version == "" {
		list, _, err := c.call(http.MethodGet, c.objects(), "")
		if err != nil {
			return ""
		}
		for _, o := range list.Items {
			c.locked(func() { c.watched[o.Metadata.Name] = true })
		}
		version = list.Metadata.ResourceVersion
	}
	response, err := c.open(ctx, http.MethodGet, c.objects()+"?watch=1&resourceVersion="+version, "")
	if err != nil {
		return version
	}
	defer response.Body.Close()
	defer c.locked(func() { c.noticed.watches++ })
	for events := json.NewDecoder(response.Body); ; {
		var e event
		if events.Decode(&e) != nil {
			return version
		}
		if e.Type == "ERROR" { // the version has expired
			return ""
		}
		version = e.Object.Metadata.ResourceVersion
		c.locked(func() { c.watched[e.Object.Metadata.Name] = true })
	}
}

// recovered waits until writes, renewals and the watch all make progress, and
// returns the disruption since the last call.
func (c *client) recovered(t *testing.T) (d disruption) {
	t.Helper()
	var writes, renewals int
	c.locked(func() { writes, renewals = len(c.written)+20, c.renewals })
	labtest.Await(t, patience, c.name+" recovers", func() (string, bool) {
		c.mu.Lock()
		defer c.mu.Unlock()
		unseen := func(name string) bool { return !c.watched[name] }
		return fmt.Sprintf("%d written, %d watched, %+v", len(c.written), len(c.watched), c.noticed),
			len(c.written) >= writes && !slices.ContainsFunc(c.written[:writes], unseen) && c.renewals > renewals
	})
	c.locked(func() { d, c.noticed = c.noticed, disruption{} })
	return d
}

// server returns the API server that a passthrough client is connected to.
func (c *client) server() (name string) {
	c.locked(func() { name, _, _ = strings.Cut(c.peer, ".") })
	return name
}

// audit stops the client, and checks that every confirmed write is stored.
func (c *client) audit(t *testing.T) {
	c.stop()
	stored := map[string]bool{}
	for _, o := range c.mustCall(t, http.MethodGet, c.objects(), "").Items {
		stored[o.Metadata.Name] = true
	}
	for _, name := range c.written {
		if !stored[name] {
			t.Errorf("%s: %s is lost", c.name, name)
		}
	}
	if got := c.mustCall(t, http.MethodGet, c.leases()+"/leader", "").Spec.LeaseTransitions; got < c.renewals {
		t.Errorf("%s: the lease has renewal %d, want %d", c.name, got, c.renewals)
	}
	t.Logf("%s: %d objects confirmed, %d stored", c.name, len(c.written), len(stored))
}
