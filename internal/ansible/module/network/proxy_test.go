package network

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
)

func answering(t *testing.T, kind, text string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", kind)
		fmt.Fprint(w, text)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestProxiesAreChosenAsInPython(t *testing.T) {
	origin, proxy := answering(t, "text/plain", "direct"), answering(t, "text/plain", "proxied")
	withClients(t, "curl wget busybox", func(t *testing.T, h *scratchtest.Host) {
		plain := slices.Clip(h.Shell.Env)
		for settings, content := range map[string]string{
			"HTTP_PROXY=@":                                     "proxied",
			"HTTP_PROXY=@ http_proxy=":                         "direct",
			"all_proxy=@ https_proxy=@":                        "direct",
			"http_proxy=@ NO_PROXY=a,127.0.0.1":                "direct",
			"http_proxy=@ no_proxy=*":                          "direct",
			"http_proxy=@ no_proxy=127.0.0.0/8,7.0.0.1":        "proxied",
			"http_proxy=@ no_proxy=" + origin[len("http://"):]: "direct",
		} {
			h.Shell.Env = append(plain, strings.Fields(strings.ReplaceAll(settings, "@", proxy))...)
			if got, err := h.Module("uri", args{"url": origin, "return_content": true}); got["content"] != content {
				t.Errorf("%s: got %v, %v", settings, got["content"], err)
			}
		}
	})
}

func TestJavaScriptMayBeJSON(t *testing.T) {
	url := answering(t, "application/javascript", "[1]")
	withClients(t, "curl", func(_ *testing.T, h *scratchtest.Host) {
		h.Expect("uri", args{"url": url}, want{"json": []any{1}})
	})
}
