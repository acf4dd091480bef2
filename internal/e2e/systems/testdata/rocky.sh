# Turns a machine of a Debian 12 lab into an imitation of Rocky Linux 9. The files of
# Debian's cluster packages become RPMs with RHEL's names and layout, in two local
# repositories. Their libraries and users stay installed.
set -e
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d
apt-get -qq update </dev/null
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
	corosync corosync-qdevice corosync-qnetd createrepo-c dnf firewalld haproxy keepalived pacemaker pacemaker-cli-utils rpm </dev/null >/dev/null
units='corosync corosync-qdevice corosync-qnetd haproxy keepalived pacemaker'

# RHEL's packages neither enable services nor configure a cluster.
for unit in $units; do
	rm -f /etc/init.d/$unit /etc/rc?.d/???$unit /etc/default/$unit /etc/systemd/system/*.wants/$unit.service
	sed -i 's|/etc/default/|/etc/sysconfig/|; /^BindReadOnlyPaths/d' /lib/systemd/system/$unit.service
done
mkdir -p /etc/sysconfig /etc/rpm /etc/yum.repos.d /var/lib/rpm
for unit in $units; do touch /etc/sysconfig/$unit; done
mv /etc/haproxy/errors /usr/share/haproxy
rm -rf /etc/corosync/corosync.conf /etc/corosync/qnetd/nssdb /usr/lib/tmpfiles.d/haproxy.conf /run/haproxy /var/lib/haproxy/dev
printf '%%_dbpath /var/lib/rpm\n%%_db_backend sqlite\n%%_binary_payload w0.ufdio\n%%_build_id_links none\n' >/etc/rpm/macros
rpm --initdb

# OpenSSH's unit is called sshd, and has no alias.
systemctl disable --now ssh
sed '/^Alias=/d' /lib/systemd/system/ssh.service >/lib/systemd/system/sshd.service
rm -f /lib/systemd/system/ssh.service /lib/systemd/system/ssh.socket /etc/init.d/ssh /etc/rc?.d/???ssh
systemctl daemon-reload
systemctl enable --now sshd

# package REPOSITORY NAME TAGS [DEB...] moves the programs, units and configuration
# of Debian packages into an RPM.
package() {
	repository=$1 name=$2 tags=$3
	shift 3
	mkdir -p /tmp/root
	{
		printf 'Name: %s\nVersion: 1\nRelease: 1.el9\nSummary: -\nLicense: -\nAutoReqProv: no\n%s\n%%description\n-\n%%files\n' "$name" "$tags"
		for file in $([ $# = 0 ] || dpkg -L "$@" | grep -E 'bin/|\.service$|^/etc/haproxy/' | sed -E 's,^/(lib|s?bin)/,/usr&,'); do
			[ -f "$file" ] || continue
			cp -a --parents "$file" /tmp/root && rm "$file"
			case $file in /etc/*) echo "%config(noreplace) $file" ;; *) echo "$file" ;; esac
		done
	} >/tmp/spec
	rpmbuild --quiet -bb --buildroot /tmp/root --define "_rpmdir /srv/$repository" /tmp/spec
	rm -rf /tmp/root
}
package installed rocky-release 'Provides: system-release(releasever) = 9'
package installed curl-minimal 'Conflicts: curl'
package installed procps-ng 'Provides: procps'
package baseos curl ''
package baseos perl-IO ''
package baseos haproxy '' haproxy
package baseos iputils '' iputils-ping
package baseos keepalived '' keepalived
package baseos nss-tools '' libnss3-tools
package highavailability corosync '' corosync
package highavailability corosync-qdevice 'Requires: corosync' corosync-qdevice
package highavailability corosync-qnetd '' corosync-qnetd
package highavailability pacemaker 'Requires: corosync' pacemaker pacemaker-cli-utils
package baseos perl-interpreter '' perl-base
rpm -i --force-debian /srv/installed/*/*.rpm
for repository in baseos:1 highavailability:0; do
	id=${repository%:*}
	createrepo_c -q /srv/$id
	printf '[%s]\nname=%s\nbaseurl=file:///srv/%s\ngpgcheck=0\nenabled=%s\n' $id $id $id ${repository#*:}
done >/etc/yum.repos.d/rocky.repo
printf '[highavailability-source]\nname=sources\nbaseurl=file:///none\nenabled=0\n' >>/etc/yum.repos.d/rocky.repo
printf '[main]\nbest=True\nskip_if_unavailable=False\n' >/etc/dnf/dnf.conf
printf 'NAME="Rocky Linux"\nID="rocky"\nID_LIKE="rhel centos fedora"\nVERSION_ID="9.4"\n' >/etc/os-release
rm -rf /var/lib/dpkg /etc/apt /usr/bin/apt* /usr/bin/dpkg* /etc/debian_version /etc/haproxy /etc/keepalived
ln -sf bash /bin/sh

# Not every kernel has the module for this filter.
sed -i 's/^IPv6_rpfilter=.*/IPv6_rpfilter=no/' /etc/firewalld/firewalld.conf
systemctl daemon-reload
systemctl reload dbus
systemctl enable --now firewalld
firewall-cmd --state
