// Package alert tells a command or a URL what happens in a cluster. Pacemaker or keepalived runs
// a program for each event, which words it and delivers it in the background.
package alert

import (
	_ "embed"
	"errors"
	"net/netip"
	"net/url"
	"path"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/helper"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Each manager has its own program and its own file with the receiver, so that retiring
// one leaves those of the other.
const (
	PacemakerProgram   = "/usr/local/sbin/hrun-alert"
	PacemakerReceiver  = "/etc/hrun-alert.hapx"
	KeepalivedProgram  = "/usr/libexec/keepalived/hrun-alert"
	KeepalivedReceiver = "/etc/hrun-alert.vrrp"
)

var (
	//go:embed deliver.sh
	deliver string
	//go:embed pacemaker.sh
	pacemakerEvents string
	//go:embed keepalived.sh
	keepalivedEvents string
)

// Check returns an error unless the receiver is empty, a command or a URL. The error does not
// quote it.
func Check(receiver sh.Secret) error {
	if receiver.IsZero() || isCommand(receiver) {
		return nil
	}
	text := strings.TrimSpace(receiver.Reveal())
	parsed, err := url.Parse(text)
	if err != nil || parsed.Scheme != "http" && parsed.Scheme != "https" || parsed.Hostname() == "" {
		return errors.New("alert: want an http or https URL, or a command that starts with an absolute path")
	}
	if strings.ContainsAny(text, `"\`) || strings.ContainsFunc(text, unicode.IsSpace) {
		return errors.New("alert: spaces, quotes and backslashes in the URL must be percent-encoded")
	}
	return nil
}

func isCommand(receiver sh.Secret) bool { return strings.HasPrefix(receiver.Reveal(), "/") }

// Cluster is what the alerts of both managers have in common.
type Cluster struct {
	Receiver sh.Secret // empty turns the alerts off
	Name     string
	VIP      netip.Addr // the main one
}

// Pacemaker returns the role for a node that has pacemaker installed, given the IDs of the
// main VIP and of the proxy.
func (c Cluster) Pacemaker(vip, proxy string) Sender {
	events := "vip_id=" + sh.Quote(vip) + " proxy_id=" + sh.Quote(proxy) + "\n" + pacemakerEvents
	return Sender{cluster: c, programPath: PacemakerProgram, receiverPath: PacemakerReceiver, user: "hacluster", events: events}
}

// Keepalived returns the role for a router, which must run the program as root: the user of
// its other scripts is shared with other services.
func (c Cluster) Keepalived() Sender {
	return Sender{cluster: c, programPath: KeepalivedProgram, receiverPath: KeepalivedReceiver, user: "root", events: keepalivedEvents}
}

// Sender is the role that installs the program, or removes it if there is no receiver.
type Sender struct {
	cluster                   Cluster
	programPath, receiverPath string
	user                      string // who runs the program
	events                    string // script that calls tell
}

// On keeps the receiver in a file that only the program's user can read.
func (s Sender) On(h *recipes.Host) error {
	receiver := s.cluster.Receiver
	if receiver.IsZero() {
		h.Do(helper.Absent{What: "alerts", Files: []string{s.programPath, s.receiverPath}})
		return nil
	}
	if !isCommand(receiver) {
		h.Do(packages.Portable("curl"))
	}
	if s.programPath == KeepalivedProgram { // no package has its directory
		dir := path.Dir(s.programPath)
		h.Do(file.Directory{Path: path.Dir(dir), Mode: 0o755}, file.Directory{Path: dir, Mode: 0o755, Owner: "root:root"})
	}
	h.Do(
		file.Secret{Path: s.receiverPath, Body: sh.NewSecret(strings.TrimSpace(receiver.Reveal())), Mode: 0o400, Owner: s.user + ":root"},
		file.Content{Path: s.programPath, Body: s.program(h.Name), Mode: 0o755, Owner: "root:root"},
	)
	return nil
}

func (s Sender) program(host string) string {
	return `#!/bin/sh
# Written by hrun; changes are lost.
#
# Tells the receiver of an event in the cluster. With the argument "test", it sends a test.

receiver=` + sh.Quote(s.receiverPath) + `
cluster=` + sh.Quote(s.cluster.Name) + " vip=" + s.cluster.VIP.String() + " here=" + sh.Quote(host) + "\n\n" + deliver + "\n" + s.events
}
