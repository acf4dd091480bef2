// Package nftables manages packet filter tables; see nft(8).
//
// # Persistence
//
// A [Table] only changes the live rules, unless it is Persistent. It then also
// writes them to /etc/nftables-hrun-FAMILY-NAME.nft, which a systemd unit of the
// same name loads before the network starts. So name interfaces with iifname and
// oifname, which need not exist yet. Without systemd, write [Table.Text] to a
// file that the host loads. If you drop Persistent, those files stay, and the task
// warns while they have other rules. Absent with Persistent removes them.
//
// The task does not enable nftables.service, which flushes all tables, including
// those of other programs. A drop-in loads the table again if that service is
// started or reloaded, but not if it is stopped.
//
// On RHEL and Fedora, disable firewalld, which runs there by default: its table
// still rejects traffic that yours accepts.
//
// # Avoiding lockouts
//
// Rules that nft(8) rejects change nothing, and already fail in check mode.
// Valid rules can still drop the run's connection. The task cannot detect this,
// since its output may already be in flight. Accept established traffic
// ("ct state established,related accept") and new connections to sshd(8) before
// dropping anything. For more safety, set hrun_record and apply with
// --undo-on-lockout: the host then restores its old rules unless a new login
// succeeds. See docs/operate/lockouts.md.
package nftables
