// Package network manages a host's live interface addresses ([Address]) and
// routes ([Route]).
//
// Changes do not survive a reboot. To persist them, use package file to
// configure the host's network manager: /etc/network/interfaces.d for ifupdown,
// or a .network file in /etc/systemd/network for systemd-networkd. A running
// network manager may also remove settings that it does not know.
//
// With Absent, the tasks refuse to remove the address or return route of the
// run's own connection; see [ConnectedError]. Any other change can still make a
// host unreachable.
//
// They need ip(8) from iproute2 or busybox.
package network
