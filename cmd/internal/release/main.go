// Release tags the current commit and builds the files of a release in
// bin/VERSION: a binary for each platform, SHA256SUMS and SHA256SUMS.sig. The tag
// and the checksums are signed with an SSH key. Nothing is pushed or uploaded.
//
// Usage, in the root of the repository:
//
//	go run ./cmd/internal/release VERSION KEYFILE
//
// KEYFILE is a private key, or the public key of one in ssh-agent.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: release VERSION KEYFILE")
		os.Exit(2)
	}
	r := release{
		version: os.Args[1], key: os.Args[2],
		platforms: []string{"linux-amd64", "linux-arm64"},
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := r.create(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
	fmt.Printf("To publish, run \"git push origin %s\" and upload the files in %s.\n", r.version, r.dir())
}
