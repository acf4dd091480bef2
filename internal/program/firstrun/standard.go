package firstrun

import (
	"path"
	"slices"
	"strings"
)

// standardAccounts are the users and groups that the images of common systems and clouds may come with.
// A name too many, here or below, only leaves a mistake to the real run.
const standardAccounts = `
abuild adm admin administrator alarm almalinux alpine arch at audio avahi azureuser backup bin cdrom centos chrony
clevis cloud cockpit colord core cron crontab cyrus daemon dbus debian dhcpcd dialout dip disk dnsmasq ec2-user fax
fedora floppy ftp fwupd games gnats gpio guest halt http i2c input irc kmem kvm landscape libstoragemgmt list locate
lock log lp lpadmin lxd mail man mem messagebus netdev network news nfsnobody nobody nofiles nogroup ntp ntpsec opc
opensuse operator optical oracle pi ping plugdev polkitd pollinate postdrop postfix postmaster power proc proxy rdma
render rfkill rocky root rpc rpcuser sasl scanner setroubleshoot sgx shadow shutdown slocate smmsp spi squid src ssh
sshd ssl ssm sssd staff statd storage sudo sync sys syslog systemd tape tcpdump trusted tss tty ubuntu unbound usb
usbmux users utempter utmp uucp uuidd vagrant video voice vpopmail wheel www wwwrun xfs`

// standardNames start the names of what those images have in the directories that [takesNewNames] accepts.
const standardNames = `
account acpi aliases alternatives amazon anacron apk apparmor apport apt audisp audit authselect autofs aws backups bash
bin binfmt bluetooth boot btmp byobu ca cache cgi chkconfig chrony cifs cloud cni cockpit conf console containers crash
cron crontabs crypto cryptsetup data db dbus dconf debconf debuginfod default depmod dev dhclient dhcp dhcpcd dkms dmesg
dnf dpkg dracut ec efi emacs empty environment etc exports faillog firewalld fonts fstrim ftp fwupd games gcrypt getty
gnupg gnutls google groff grub gss gssproxy home host hosts htdocs html http ifplugd include info init initramfs insserv
iproute iptables iscsi issue java journal kdump kerberos kernel keys keyutils krb landscape lastlog ld ldap ldconfig lib
libaudit libblockdev libexec libibverbs libnl libreport libssh local locale lock log logcheck login logrotate logwatch
lost lvm lxd machines mail man mdadm mdev media messages microcode misc mkinitcpio mkinitfs mnt modprobe modules motd
multi multipath nat needrestart netplan network networkd networking networkmanager newt nftables nis nss ntp ntpsec oci
openldap openrc opt oracle os pacman pam periodic perl pkcs pki plymouth pm polkit pollinate popt postfix ppp preserve
private proc profile python qemu rc remote request rescue resolvconf rhel rhsm root rpm rsyslog run runit runlevels
rwtab sa samba sasl sbin scl secure security selinux sensors serial setroubleshoot sgml share shells skel smartmontools
snap snapd sockets sos spool src srv ssh sshd ssl sssd statetab sudo sudoers sys sysconfig sysctl sysinit syslog sysstat
systemd sysusers terminfo tftp tftpboot thermald timers tmp tmpfiles tpm tuned ubuntu ucf udev udhcpc udisks ufw
unattended unbound update upower usb user usr var vim vmware waagent wicked wpa wtmp www x xattr xdg xinetd xml yast yp
yum zsh zypp`

// isStandardAccount also accepts a number, and a name such as "_apt".
func isStandardAccount(name string) bool { return isListed(name, standardAccounts) }

// isListed reports whether a list has a name or its first word, such as "cron" for "cron.d". A name that does
// not start with a letter counts as listed.
func isListed(name, list string) bool {
	name = strings.ToLower(name)
	rest := strings.TrimLeft(name, "abcdefghijklmnopqrstuvwxyz")
	word := strings.TrimSuffix(name, rest)
	return word == "" || slices.ContainsFunc(strings.Fields(list), func(listed string) bool { return listed == word || listed == name })
}

// firstUnusual returns the shortest start of a path that no new system has, or "" if one may have the path.
func firstUnusual(name string) (top string) {
	dir := "/"
	for part := range strings.SplitSeq(name[1:], "/") {
		if strings.HasPrefix(part, ".") && part != ".ssh" { // it may be from /etc/skel
			return ""
		}
		isHome := dir == "/home" && isStandardAccount(part)
		if top == "" && takesNewNames(dir) && !isHome && !isListed(part, standardNames) {
			top = path.Join(dir, part)
		}
		dir = path.Join(dir, part)
	}
	return top
}

// takesNewNames reports whether recipes usually put their own directories into one. Too little is known of any other.
func takesNewNames(dir string) bool {
	forSoftware := []string{
		"/etc", "/etc/systemd/system", "/home", "/opt", "/root", "/usr/local", "/usr/local/etc", "/var", "/var/cache", "/var/lib", "/var/log",
	}
	return isForSites(dir) || slices.Contains(forSoftware, dir) || path.Dir(dir) == "/home"
}

// isForSites reports whether packages hardly put anything into a directory.
func isForSites(dir string) bool {
	return slices.Contains([]string{"/", "/data", "/srv", "/srv/www", "/tmp", "/var/tmp", "/var/www"}, dir)
}
