package temporalcli_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
)

// certificate writes NAME.crt and NAME.key, which is its own authority.
func (m machine) certificate(name string) tls.Certificate {
	public, private, err := ed25519.GenerateKey(nil)
	m.must(err)
	template := &x509.Certificate{DNSNames: []string{name}, NotAfter: time.Now().Add(time.Hour)}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	m.must(err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	m.must(err)
	m.write(name+".crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})))
	m.write(name+".key", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	pair, err := tls.LoadX509KeyPair(m.path(name+".crt"), m.path(name+".key"))
	m.must(err)
	return pair
}

// The server is behind a proxy that asks for a client certificate and an API key.
func TestTLSAndAPIKey(t *testing.T) {
	t.Parallel()
	const apiKey = "battery-staple"
	server := servertest.Start(t, servertest.Options{Args: []string{"--namespace", "fleet"}})
	m := newMachine(t).project("eu")
	proxy, plain := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: server.Address}), &http.Protocols{}
	plain.SetUnencryptedHTTP2(true)
	proxy.Transport, proxy.ErrorLog = &http.Transport{Protocols: plain}, log.New(io.Discard, "", 0)
	front := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+apiKey {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	front.EnableHTTP2, front.Config.ErrorLog = true, proxy.ErrorLog
	front.TLS = &tls.Config{Certificates: []tls.Certificate{m.certificate("temporal.test")}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: x509.NewCertPool()}
	front.TLS.ClientCAs.AddCert(m.certificate("client").Leaf)
	front.StartTLS()
	t.Cleanup(front.Close)

	address := front.Listener.Addr().String()
	m.write("temporal.toml", `[profile.default]
address = "`+address+`"
namespace = "fleet"
api_key = "`+apiKey+`"
[profile.default.tls]
server_ca_cert_path = "temporal.test.crt"
server_name = "temporal.test"
client_cert_path = "client.crt"
client_key_path = "client.key"
`)
	anonymous := m.with("TEMPORAL_ADDRESS="+address, "TEMPORAL_NAMESPACE=fleet", "TEMPORAL_API_KEY="+apiKey,
		"TEMPORAL_TLS_SERVER_CA_CERT_PATH=temporal.test.crt", "TEMPORAL_TLS_SERVER_NAME=temporal.test")
	known := anonymous.with("TEMPORAL_TLS_CLIENT_CERT_PATH=client.crt", "TEMPORAL_TLS_CLIENT_KEY_PATH=client.key")
	known.start("worker --queue eu").await("serves queue")
	m.write("site.yml", playbook)
	m.with("TEMPORAL_CONFIG_FILE=temporal.toml").start("apply site.yml -i hosts.yaml").expect(0, "eu1")
	if env := m.read("eu1.env"); !strings.Contains(env, "TEMPORAL_NAMESPACE") || strings.Contains(env, apiKey) {
		t.Errorf("the script has the environment\n%s", env)
	}
	anonymous.start("runs").expect(1, "cannot connect")
	known.with("TEMPORAL_API_KEY=wrong").start("runs").expect(1, "Unauthorized")
	known.with("TEMPORAL_TLS_SERVER_NAME=other.test").start("runs").expect(1, "not other.test")
	known.with("TEMPORAL_TLS_SERVER_CA_CERT_PATH=client.crt").start("runs").expect(1, "unknown authority")
}
