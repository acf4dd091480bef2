# Usage: hosts.sh COMMAND..., in new network, mount and PID namespaces.
# Starts the manual's hosts, each an sshd in a throwaway overlay of this machine,
# and then runs the command.
set -eu
ip link set lo up
for address in 192.0.2.11 192.0.2.12; do
	ip address add $address dev lo
	dir=$HOME/.hosts/$address
	mkdir -p "$dir"
	mount -t tmpfs tmpfs "$dir"
	mkdir "$dir/upper" "$dir/work" "$dir/root"
	mount -t overlay -o "lowerdir=/,upperdir=$dir/upper,workdir=$dir/work" overlay "$dir/root"
	mount --rbind /dev "$dir/root/dev"
	mount -t proc proc "$dir/root/proc"
	unshare --uts chroot "$dir/root" sh -eus $address "$(cat ~/.ssh/id_ed25519.pub)" >&2 <<-'END'
		hostname localhost
		echo 127.0.0.1 localhost >/etc/hosts
		echo Debian >/etc/motd
		mkdir -p /run/sshd /var/lib/hrun
		mount -t tmpfs -o mode=755 tmpfs /var/lib/hrun
		id debian >/dev/null 2>&1 || useradd -m debian
		usermod -p '*' debian
		echo 'debian ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers
		echo "$2" >/etc/ssh/reader.pub
		ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/manual_key
		/usr/sbin/sshd -f /dev/null -h /etc/ssh/manual_key -o ListenAddress=$1 -o StrictModes=no \
			-o AuthorizedKeysFile=/etc/ssh/reader.pub -o TrustedUserCAKeys=/etc/ssh/ca.pub
	END
	socat -u /dev/null TCP:$address:22,retry=200,interval=0.05
done
exec "$@"
