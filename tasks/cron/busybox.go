package cron

import (
	"errors"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// busybox is the probe output on a host with busybox crond.
const busybox = "busybox\n"

// unread detects busybox crond and ends the probe.
const unread sh.Script = `if ! command -v cron >/dev/null && c=$(command -v crond); then
	case $(readlink -f "$c") in */busybox*) echo busybox; exit ;; esac
fi
`

var errUnread = errors.New("this host uses busybox crond, which does not read /etc/cron.d: install another cron, such as cronie")
