//go:build lab && soak

package htmlreport

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
)

// newBrowser starts Chromium in a network namespace of its own.
func newBrowser(t *testing.T) context.Context {
	t.Helper()
	home, err := os.MkdirTemp("", "hrun-browser-") // Chromium may still write to it while it exits
	must(t, err)
	ctx, stop := context.WithTimeout(context.Background(), 10*time.Minute)
	ctx, end := chromedp.NewExecAllocator(ctx, append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath("chromium"), chromedp.NoSandbox, chromedp.DisableGPU, chromedp.UserDataDir(home), chromedp.Env("HOME="+home),
		chromedp.ModifyCmdFunc(func(cmd *exec.Cmd) {
			cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Cloneflags: syscall.CLONE_NEWNET}
		}))...)
	ctx, _ = chromedp.NewContext(ctx)
	t.Cleanup(func() {
		_ = chromedp.Cancel(ctx)
		end()
		stop()
		_ = os.RemoveAll(home)
	})
	return ctx
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSoakPageInBrowser(t *testing.T) {
	ctx := newBrowser(t)
	var mu sync.Mutex
	var requests []string
	must(t, chromedp.Listen(ctx, func(event any) {
		if e, ok := event.(*network.EventRequestWillBeSent); ok {
			mu.Lock()
			defer mu.Unlock()
			requests = append(requests, e.Request.URL)
		}
	}))
	expect := func(script, want string) {
		t.Helper()
		got, err := chromedp.Run(ctx, chromedp.Evaluate[string]("String("+script+")"))
		must(t, err)
		if got != want {
			t.Errorf("%s is %q, want %q", script, got, want)
		}
	}
	path := filepath.Join(t.TempDir(), "report.html")
	must(t, os.WriteFile(path, []byte(fleet(t, 200, markup)), 0o600))
	_, err := chromedp.Run(ctx, chromedp.NavigateResponse("file://"+path))
	must(t, err)

	expect(`[window.owned, document.images.length, document.scripts.length]`, ",0,1")
	expect(`all(".changed .title, .add, .cause-field, .command, .warning, .stderr").every(e => e.textContent.includes("<script>window.owned=1</script>"))`, "true")
	mu.Lock()
	if !slices.Equal(requests, []string{"file://" + path}) {
		t.Errorf("the page asks for %q", requests)
	}
	mu.Unlock()
	// The policy would stop a script that escaping had missed.
	expect(`[document.body.appendChild(Object.assign(document.createElement("script"), {text: "window.owned=1"})) && window.owned]`, "")

	shown := func(selector string) string { return `all("` + selector + `").filter(e => e.checkVisibility()).length` }
	hosts, problems, changes := shown("#hosts .item"), shown("#errors .item"), shown(".changed .variant")
	counts := "[" + hosts + "," + problems + "," + changes + "]"
	filter := func(text string) {
		expect(`(search.value = "`+text+`", search.dispatchEvent(new Event("input")))`, "true")
	}
	click := func(selector string) { expect(`document.querySelector("`+selector+`").click()`, "undefined") }
	expect(counts, "25,3,1")
	click("#hosts .show")
	expect(hosts, "201")
	click("nav button.failed")
	expect(counts, "2,2,0")
	click("nav button.failed")
	filter("WEB008") // which is inside a range
	expect(counts, "1,1,0")
	filter("web100 nginx.conf")
	expect(counts, "1,0,1")
	filter("no such thing")
	expect("["+shown("section")+","+shown("#nothing")+"]", "0,1")
	filter("")

	for _, width := range []int64{360, 1280} {
		_, err := chromedp.Call(ctx, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: width, Height: 800, DeviceScaleFactor: 1})
		must(t, err)
		expect(`document.documentElement.scrollWidth <= innerWidth`, "true")
	}
	for scheme, want := range map[string]string{"light": "rgb(246, 247, 249)", "dark": "rgb(16, 19, 24)"} {
		_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
		must(t, err)
		expect(`getComputedStyle(document.body).backgroundColor`, want)
	}
}
