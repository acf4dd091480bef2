# The hidden commands of cluster/nodes.md. $machines is the directory of the lab's machines, and
# $release has the packages of Debian 13.

# lose powers a machine off without a shutdown, and deletes its disk.
lose() {
	hrun exec "$1" -i examples/hapx.yaml -- systemd-run --on-active=3 --timer-property=AccuracySec=1 poweroff -ff || return
	for _ in {1..120}; do
		pgrep -f "${machines:?}/$1/" >/dev/null || { rm -r "${machines:?}/$1"; return; }
		sleep 1
	done
	false
}

# offer_release gives the nodes a package source that has the release in its name.
offer_release() {
	for node in hapx-node01 hapx-node02; do
		tar -C "$release" -c . | hrun ssh $node -i examples/hapx.yaml -- sudo tar -C /srv -x --one-top-level=trixie || return
	done
	hrun exec hapx -i examples/hapx.yaml -- 'ln -s repo /srv/bookworm && sed -i s,/srv/repo,/srv/bookworm, /etc/apt/sources.list'
}
