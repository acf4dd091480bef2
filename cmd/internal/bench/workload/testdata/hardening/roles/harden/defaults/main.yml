harden_level: 1
harden_root: /etc/harden
harden_skip: [] # numbers of rules
harden_max_days: 365
harden_sysctl:
  kernel.dmesg_restrict: 1
  kernel.kptr_restrict: 2
  net.ipv4.tcp_syncookies: 1
