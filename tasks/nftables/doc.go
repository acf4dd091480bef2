// Package nftables manages packet filter tables; see nft(8).
//
// # Persistence
//
// A [Table] only changes the live rules. To restore them at boot, write
// [Table.Text] to a file, include it from /etc/nftables.conf, and enable
// nftables.service:
//
//	file.Directory{Path: "/etc/nftables.d"}
//	file.Content{Path: "/etc/nftables.d/filter.nft", Body: table.Text(), Verify: "nft -c -f"}
//	file.Line{Path: "/etc/nftables.conf", Line: `include "/etc/nftables.d/*.nft"`}
//	systemd.Unit{Name: "nftables.service", Boot: systemd.Enabled}
//
// On RHEL and Fedora the file is /etc/sysconfig/nftables.conf. Disable
// firewalld, which runs there by default: its table still rejects traffic that
// yours accepts.
//
// Debian's default /etc/nftables.conf flushes all tables, including those of
// other programs, and so does stopping the service.
//
// # Avoiding lockouts
//
// Rules that nft(8) rejects change nothing, and already fail in check mode.
// Valid rules can still drop the run's connection, leaving no way to roll them
// back. The task cannot detect this, since its output may already be in flight.
// Accept established traffic ("ct state established,related accept") and new
// connections to sshd(8) before dropping anything. For more safety, start a
// timer that restores the old rules in an earlier stage (systemd-run
// --on-active=60) and stop it in a later one: a stage only starts once the
// previous stage's output has arrived.
package nftables
