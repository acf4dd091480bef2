# Each machine has a network of its own, and so its own values below net.
machine: find /etc -name '*sysctl*' -type f -printf '%p %m\n' -exec cat {} \; ; cd /proc/sys/net/ipv4; cat ip_default_ttl ip_forward ip_local_port_range
defaults:
  settings: [{name: net.ipv4.ip_default_ttl, value: "70"}, {name: net.ipv4.ip_local_port_range, value: 2000 3000}]
states:
  none: "true"
  written: printf '# old\nnet.ipv4.ip_default_ttl = 70\nnet.ipv4.ip_forward = 0\n' >/etc/sysctl.conf
  running: echo 70 >/proc/sys/net/ipv4/ip_default_ttl
cases:
  loop:
    tasks: [{sysctl: {name: "{{ item.name }}", value: "{{ item.value }}"}, loop: "{{ settings }}"}]
  set:
    tasks:
      - sysctl: {name: net.ipv4.ip_default_ttl, value: 70, sysctl_set: true}
      - sysctl: {name: net.ipv4.ip_forward, value: true, sysctl_file: /etc/other-sysctl.conf, reload: false}
  spelled:
    tasks: [sysctl: {name: net.ipv4.ip_default_ttl, value: "0x46"}]
  lenient:
    tasks: [sysctl: {name: net.none, value: 1, ignoreerrors: true}, sysctl: {name: net.ipv4.ip_forward, state: absent}]
