package cron

import (
	"errors"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// busybox is what the probe prints where crond is that of busybox.
const busybox = "busybox\n"

// unread is the part of the probe that prints it, and ends the probe.
const unread sh.Script = `if ! command -v cron >/dev/null && c=$(command -v crond); then
	case $(readlink -f "$c") in */busybox*) echo busybox; exit ;; esac
fi
`

var errUnread = errors.New("this host uses busybox crond, which does not read /etc/cron.d: install another cron, such as cronie")
