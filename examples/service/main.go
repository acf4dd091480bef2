// Command service checks and applies a recipe over HTTP, and streams the events of each run
// as server-sent events:
//
//	TOKEN=... go run ./examples/service examples/hapx.yaml
//	curl -N -X POST -H "Authorization: Bearer $TOKEN" 'localhost:8080/check?host=hapx-node01'
package main

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

func main() {
	if len(os.Args) != 2 || os.Getenv("TOKEN") == "" {
		log.Fatal("usage: TOKEN=... service INVENTORY")
	}
	inv, err := inventory.Load(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var recipe hapx.Recipe
	if err := inv.Parameters("hapx", &recipe); err != nil {
		log.Fatal(err)
	}
	server := http.Server{Addr: "localhost:8080", Handler: handler(inv, recipe, os.Getenv("TOKEN")), ReadHeaderTimeout: patience}
	log.Fatal(server.ListenAndServe())
}

// patience is how long a client may take to accept an event. A run waits for its reporter
// while it holds the locks of its hosts, so a client that stops reading must not keep it.
const patience = 30 * time.Second

func handler(inv *inventory.Inventory, recipe recipes.Recipe, token string) http.Handler {
	serve := func(run func(*runner.Client, context.Context, ...recipes.Recipe) (runner.Result, error)) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+token)) != 1 {
				http.Error(w, "wrong token", http.StatusUnauthorized)
				return
			}
			host := r.FormValue("host") // not a pattern, which could name a file with @
			if _, ok := inv.Host(host); !ok && host != "" {
				http.Error(w, "no such host", http.StatusNotFound)
				return
			}
			// Only this goroutine writes to w. The run ends if the client stops reading.
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			events, done := make(chan report.Event), make(chan map[string]any)
			c := runner.New(inv, runner.Options{Limit: host, LockWait: time.Minute, Reporter: report.Func(func(e report.Event) {
				select {
				case events <- e:
				case <-ctx.Done():
				}
			})})
			go func() {
				result, err := run(c, ctx, recipe)
				done <- map[string]any{"changed": result.Changed(), "pending": result.Pending(), "error": err}
			}()
			w.Header().Set("Content-Type", "text/event-stream")
			for {
				select {
				case e := <-events:
					if send(w, string(e.Kind), e) != nil {
						cancel()
					}
				case result := <-done:
					_ = send(w, "result", result)
					return
				}
			}
		}
	}
	mux := http.NewServeMux()
	mux.Handle("POST /check", serve((*runner.Client).Check))
	mux.Handle("POST /apply", serve((*runner.Client).Apply))
	return mux
}

func send(w http.ResponseWriter, event string, value any) error {
	data, _ := json.Marshal(value) // events and errors always encode
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Now().Add(patience)) // a writer without deadlines has no connection
	if _, err := fmt.Fprintf(w, "event: %s\ndata: %s\n\n", event, data); err != nil {
		return err
	}
	return control.Flush()
}
