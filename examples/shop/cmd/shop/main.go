// Command shop stands in for your service. It greets its visitors, and is healthy while it can
// log in to its database.
package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"time"
)

const greeting = "Welcome to the shop"

func main() {
	http.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprintln(w, greeting) })
	http.HandleFunc("GET /health", health)
	server := http.Server{Addr: os.Getenv("LISTEN"), ReadHeaderTimeout: 10 * time.Second}
	log.Fatal(server.ListenAndServe())
}

// health uses psql, so that the example needs no driver. Both would read PGHOST and PGPASSWORD.
func health(w http.ResponseWriter, r *http.Request) {
	out, err := exec.CommandContext(r.Context(), "psql", "--no-password", "--command", "SELECT 1").CombinedOutput()
	if err != nil {
		log.Printf("database: %v: %s", err, out)
		http.Error(w, "the database is unavailable", http.StatusServiceUnavailable)
	}
}
