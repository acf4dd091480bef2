// Release tags the current commit and builds the files of a release in bin/VERSION:
// binaries of hrun and hrun-temporal, packages of hrun, SBOMs, licenses, SHA256SUMS and
// SHA256SUMS.sig. The tag and the checksums are signed with an SSH key. Nothing is
// pushed or uploaded.
//
// Usage, in the root of the repository:
//
//	go run ./cmd/internal/release [-platforms LIST] VERSION [KEYFILE]
//
// KEYFILE is a private key, or the public key of one in ssh-agent. Without it, the tag must
// be checked out, and the same files are built again, except for the signature.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
)

const allPlatforms = "linux-amd64,linux-arm64,darwin-amd64,darwin-arm64"

func main() {
	platforms := flag.String("platforms", allPlatforms, "the platforms to build for; they must include this machine's")
	flag.Parse()
	if flag.NArg() < 1 || flag.NArg() > 2 {
		fmt.Fprintln(os.Stderr, "usage: release [-platforms LIST] VERSION [KEYFILE]")
		os.Exit(2)
	}
	r := release{version: flag.Arg(0), key: flag.Arg(1), platforms: strings.Split(*platforms, ","), formats: []string{"deb", "rpm"}}
	do := r.create
	done := fmt.Sprintf("To publish, run \"git push origin %s\" and add %s.sig to the draft release.", r.version, r.sums())
	if flag.NArg() == 1 {
		do, done = r.rebuild, "The checksums are in "+r.sums()+"."
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := do(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
	fmt.Println(done)
}
